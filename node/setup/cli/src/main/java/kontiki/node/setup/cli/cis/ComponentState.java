package kontiki.node.setup.cli.cis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import kontiki.node.setup.cli.kubeadm.ConfigurableComponent;
import kontiki.orchestrator.api.tree.JsonObject;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** What is known about one of the components that this host should run. */
sealed interface ComponentState {
  ConfigurableComponent kind();

  /** Returns the name in {@code kontiki status}. */
  String name();

  /** A component that is down, or whose settings cannot be read. */
  record Unavailable(ConfigurableComponent kind, String name, String reason)
      implements ComponentState {}

  /**
   * The responses of the API server or a kubelet.
   *
   * @param anonymousStatus the status of a request without credentials
   * @param body the API server's namespaces, or a kubelet's configz
   */
  record Responses(int anonymousStatus, JsonObject body) {
    static final Responses NONE = new Responses(0, JsonObject.of());
  }

  /**
   * A healthy component.
   *
   * @param command the arguments of its process, parsed by its own parser
   * @param started when it started, and read its files
   */
  record Running(
      ConfigurableComponent kind,
      String name,
      CommandSpec command,
      Instant started,
      Responses responses)
      implements ComponentState {

    /** Returns the value of a flag or its default; empty if it has neither. */
    String flag(String flag) {
      OptionSpec option = Objects.requireNonNull(command.findOption(flag), flag);
      Object value = option.getValue();
      return value instanceof List<?> list
          ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
          : Objects.toString(value, "");
    }

    <T> T options(Class<T> type) {
      return command.mixins().values().stream()
          .map(CommandSpec::userObject)
          .filter(type::isInstance)
          .map(type::cast)
          .findFirst()
          .orElseThrow();
    }

    /** For a file that is read only at startup, throws unless it still has that content. */
    void requireUnchanged(String flag) throws IOException {
      String file = flag(flag);
      // Unlike the modification time, this also changes if an older file is moved here.
      if (!file.isEmpty()
          && Files.getAttribute(Path.of(file), "unix:ctime") instanceof FileTime changed
          && changed.toInstant().isAfter(started)) {
        throw new IOException(file + " has changed since " + name + " read it");
      }
    }
  }
}
