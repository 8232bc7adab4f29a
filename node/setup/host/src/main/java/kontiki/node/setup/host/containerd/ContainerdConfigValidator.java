package kontiki.node.setup.host.containerd;

import static kontiki.node.setup.host.containerd.ContainerdConfiguration.CRI;
import static kontiki.node.setup.host.containerd.ContainerdConfiguration.NRI;
import static kontiki.node.setup.host.containerd.ContainerdConfiguration.OPT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kontiki.base.time.Poller;
import kontiki.node.setup.host.registry.PrivateFiles;
import kontiki.node.setup.host.registry.TomlWriter;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.host.system.StreamingSubprocess;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Checks whether the installed containerd accepts a configuration. containerd validates its CRI
 * settings only at startup, so this starts a second, empty instance in a scratch directory.
 */
final class ContainerdConfigValidator {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Path directory;
  private final Path file;
  private final Path socket;

  ContainerdConfigValidator(Path directory) {
    this.directory = directory;
    this.file = directory.resolve("config.toml");
    this.socket = directory.resolve("c.sock");
  }

  /** Returns why containerd rejects the configuration; empty if it accepts it. */
  Optional<String> validate(JsonObject configuration) throws IOException {
    DirectoryTrees.delete(directory);
    try {
      PrivateFiles.write(file, TomlWriter.write(configuration));
      Optional<String> failure;
      try (StreamingSubprocess dump =
          new StreamingSubprocess(List.of("containerd", "-c", file.toString(), "config", "dump"))) {
        failure = dump.awaitFailure();
      }
      return failure.isPresent() ? failure : start(isolated(configuration));
    } finally {
      DirectoryTrees.delete(directory);
    }
  }

  private Optional<String> start(JsonObject configuration) throws IOException {
    PrivateFiles.write(file, TomlWriter.write(configuration));
    try (StreamingSubprocess containerd =
        new StreamingSubprocess(List.of("containerd", "-c", file.toString()))) {
      if (!Poller.until(TIMEOUT, () -> !containerd.isAlive() || responds())) {
        return Optional.of("containerd did not start in time (touch the file to try again)");
      }
      return containerd.isAlive() ? Optional.empty() : containerd.awaitFailure();
    }
  }

  private boolean responds() {
    return Files.exists(socket) && ContainerdSetup.responds(socket);
  }

  /**
   * Keeps only the CRI settings and shares nothing with the running containerd: an empty instance
   * would garbage-collect a shared snapshotter, and could not listen on the same ports.
   */
  private JsonObject isolated(JsonObject configuration) {
    JsonObject cri = configuration.ensureObject("plugins").ensureObject(CRI).deepCopy();
    cri.put("stream_server_port", "0").ensureObject("containerd").put("snapshotter", "native");
    return JsonObject.of("version", 2L)
        .put("root", directory.resolve("root").toString())
        .put("state", directory.resolve("state").toString())
        .put("disabled_plugins", configuration.ensureList("disabled_plugins"))
        .put("required_plugins", JsonArray.of(CRI))
        .put("grpc", JsonObject.of("address", socket.toString()))
        .put(
            "plugins",
            JsonObject.of(CRI, cri)
                .put(OPT, JsonObject.of("path", directory.resolve("opt").toString()))
                .put(NRI, JsonObject.of("disable", true)));
  }
}
