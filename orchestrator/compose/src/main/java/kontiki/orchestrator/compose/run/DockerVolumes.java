package kontiki.orchestrator.compose.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.base.platform.Platform;
import kontiki.base.process.CommandRunner;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.translate.AnonymousVolumes;

/**
 * The volumes of a project in this host's Docker daemon. It changes nothing there.
 *
 * @param names all of the daemon's volumes
 * @param anonymous the anonymous volumes of the services' containers
 */
public record DockerVolumes(Set<String> names, List<Anonymous> anonymous, boolean hasContainers) {
  /**
   * An anonymous volume and where it is mounted.
   *
   * @param number Docker's number of the container, from 1
   */
  public record Anonymous(String name, String service, String number, String path) {}

  private static final String LABEL = "com.docker.compose.";

  public static DockerVolumes read(ComposeProject project) throws IOException {
    JsonObject daemon = objects(List.of("info")).getFirst();
    String hostname = Platform.readProc("sys/kernel/hostname").orElse("").strip();
    if (!daemon.stringOrEmpty("Name").equals(hostname)) {
      throw new ComposeException(
          "the Docker daemon runs on %s; run this command there"
              .formatted(daemon.stringOrEmpty("Name")));
    }
    if (daemon.strings("SecurityOptions").stream()
        .anyMatch(o -> o.matches("name=(userns|rootless)"))) {
      throw new ComposeException(
          "this Docker daemon maps user IDs, so the files would get the wrong owners; use 'docker"
              + " cp' and 'kontiki compose cp'");
    }
    List<Anonymous> anonymous = new ArrayList<>();
    List<String> containers =
        lines(
            "ps",
            "--all",
            "--quiet",
            "--filter=label=" + LABEL + "project=" + project.name(),
            "--filter=label=" + LABEL + "oneoff=False");
    for (String id : containers) {
      JsonObject container = objects(List.of("container", "inspect", id)).getFirst();
      JsonObject labels = container.objectOrEmpty("Config", "Labels");
      for (JsonObject mount : container.objects("Mounts")) {
        if (mount.stringOrEmpty("Name").matches("[0-9a-f]{64}")) {
          anonymous.add(
              new Anonymous(
                  mount.stringOrEmpty("Name"),
                  labels.stringOrEmpty(LABEL + "service"),
                  labels.stringOrEmpty(LABEL + "container-number"),
                  AnonymousVolumes.normalize(mount.stringOrEmpty("Destination"))));
        }
      }
    }
    return new DockerVolumes(
        Set.copyOf(lines("volume", "ls", "--quiet")), anonymous, !containers.isEmpty());
  }

  /** Returns the paths of a service's anonymous volumes. */
  public List<String> paths(String service) {
    return anonymous.stream()
        .filter(one -> one.service.equals(service))
        .map(Anonymous::path)
        .toList();
  }

  /** Returns the directory of a volume. Fails unless it has the data, and no container uses it. */
  static Path directory(String name) throws IOException {
    List<String> users = lines("ps", "--format={{.Names}}", "--filter=volume=" + name);
    if (!users.isEmpty()) {
      throw new ComposeException(
          "the Docker volume %s is in use by %s; run 'docker compose stop' first"
              .formatted(name, String.join(", ", users)));
    }
    JsonObject volume = objects(List.of("volume", "inspect", name)).getFirst();
    if (!volume.stringOrEmpty("Driver").equals("local")
        || volume.objectOrEmpty("Options").has("device")) {
      throw new ComposeException(
          "the data of the Docker volume %s is on other storage; create a PV and a PVC for that, and mark the volume as external"
              .formatted(name));
    }
    Path directory = Path.of(volume.stringOrEmpty("Mountpoint"));
    if (!Files.isDirectory(directory) || !Files.isReadable(directory)) {
      throw new ComposeException("cannot read " + directory + "; run this command as root");
    }
    return directory;
  }

  private static List<JsonObject> objects(List<String> arguments) throws IOException {
    List<String> all = new ArrayList<>(arguments);
    all.add("--format={{json .}}");
    return lines(all.toArray(String[]::new)).stream().map(Json::parseObject).toList();
  }

  private static List<String> lines(String... arguments) throws IOException {
    return CommandRunner.run(
            Stream.concat(Stream.of("docker"), Stream.of(arguments)).toArray(String[]::new))
        .lines()
        .filter(line -> !line.isBlank())
        .toList();
  }
}
