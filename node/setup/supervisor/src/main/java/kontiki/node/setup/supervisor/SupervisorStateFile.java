package kontiki.node.setup.supervisor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.util.List;
import java.util.Optional;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;

/**
 * The supervisor's status report on disk. Only the supervisor writes it, always atomically, and any
 * process may read it. It is not synced, so a power cut can leave it empty.
 */
public final class SupervisorStateFile {

  private SupervisorStateFile() {}

  static void write(Path file, ProcessIdentity supervisor, List<ComponentReport> reports)
      throws IOException {
    JsonObject json =
        JsonObject.of(
            "supervisor",
            JsonObject.of("pid", supervisor.pid(), "startTicks", supervisor.startTicks()),
            "components",
            JsonArray.copyOf(reports.stream().map(ComponentReport::toJson).toList()));
    ClusterSpec.writeAtomically(file, new String(Json.writeIndented(json), StandardCharsets.UTF_8));
  }

  /** Returns the supervisor that wrote the last report, if it is still running. */
  public static Optional<ProcessIdentity> runningSupervisor(Path file) throws IOException {
    try {
      JsonObject json = Json.parseObject(Files.readAllBytes(file)).object("supervisor");
      return json == null
          ? Optional.empty()
          : Optional.of(new ProcessIdentity(json.integer("pid", 0), json.integer("startTicks", 0)))
              .filter(ProcessIdentity::isAlive);
    } catch (NoSuchFileException | TreeSyntaxException | IllegalArgumentException none) {
      return Optional.empty();
    }
  }

  /** Returns the last report, or an empty list if it is missing or malformed. */
  public static List<ComponentReport> read(Path file) throws IOException {
    try {
      JsonObject json = Json.parseObject(Files.readAllBytes(file));
      return json.objects("components").stream().map(ComponentReport::of).toList();
    } catch (NoSuchFileException
        | TreeSyntaxException
        | IllegalArgumentException
        | DateTimeException none) {
      return List.of();
    }
  }
}
