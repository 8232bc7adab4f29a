package kontiki.node.kubelet.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.Mount;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.image.Architecture;
import kontiki.node.kubelet.image.LauncherBinary;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The FIFOs through which the kubelet reads the output of a command that starts on attach. The
 * container runtime cannot do this: it attaches only to a command that already runs, and containerd
 * 1.6 drops the output that is unread when the command exits.
 *
 * @param directory only the kubelet can enter it; the container mounts a subdirectory, read-only
 */
public record OutputFifos(Path directory) {
  /** How long a container waits for its client. */
  private static final Duration ATTACH_TIMEOUT = Duration.ofMinutes(5);

  private static final String MOUNT_PATH = "/dev/.attach";
  private static final String DEFAULT_PATH =
      "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
  private static final int MAX_PATH_ENTRIES = 256;
  private static final int MAX_PROGRAM_LENGTH = 4096;
  private static final int S_IFIFO = 0010000;

  public static OutputFifos of(PodPaths paths, Pod pod) {
    return new OutputFifos(paths.pod(pod.getMetadata().getUid()).resolve("attach"));
  }

  public Path stdout() {
    return mounted().resolve("stdout");
  }

  public Path stderr() {
    return mounted().resolve("stderr");
  }

  private Path mounted() {
    return directory.resolve("mounted");
  }

  /** Reserves the output for one reader. Throws if there is none to read, or it is reserved. */
  public void reserve() throws IOException {
    Files.createFile(directory.resolve("reserved"));
  }

  /**
   * Creates the files, and returns a configuration that starts the command through the launcher.
   *
   * @param imageInfo the container runtime's verbose information about the image
   */
  public ContainerConfig applyTo(ContainerConfig config, String imageInfo) {
    JsonObject image =
        imageInfo.isEmpty()
            ? null
            : Json.parseObject(imageInfo.getBytes(UTF_8)).objectAt("imageSpec", "config");
    if (image == null) {
      throw new ContainerConfigException(
          "the container runtime does not report the image's command: use containerd");
    }
    List<String> command = command(config, image);
    var launch =
        new LauncherBinary.Launch(
            MOUNT_PATH + "/stdout",
            MOUNT_PATH + "/stderr",
            ATTACH_TIMEOUT,
            programs(command.getFirst(), config, image),
            command);
    try {
      create(LauncherBinary.elf(Architecture.host(), launch));
    } catch (IOException failure) {
      throw new ContainerConfigException("cannot create the files for attaching: " + failure);
    }
    return config.toBuilder()
        .clearCommand()
        .addCommand(MOUNT_PATH + "/launcher")
        .clearArgs()
        .addAllArgs(command)
        .addMounts(
            Mount.newBuilder()
                .setContainerPath(MOUNT_PATH)
                .setHostPath(mounted().toString())
                .setReadonly(true)
                .setSelinuxRelabel(
                    config.getMountsList().stream().anyMatch(Mount::getSelinuxRelabel)))
        .build();
  }

  /** Follows containerd's WithProcessArgs. */
  private static List<String> command(ContainerConfig config, JsonObject image) {
    List<String> command = new ArrayList<>(config.getCommandList());
    boolean usesImage = command.isEmpty();
    if (usesImage && !image.strings("Entrypoint").equals(List.of(""))) {
      command.addAll(image.strings("Entrypoint"));
    }
    command.addAll(
        usesImage && config.getArgsCount() == 0 ? image.strings("Cmd") : config.getArgsList());
    if (command.isEmpty()) {
      throw new ContainerConfigException("no command specified");
    }
    return command;
  }

  private static List<String> programs(String name, ContainerConfig config, JsonObject image) {
    if (name.contains("/") || name.length() > MAX_PROGRAM_LENGTH) {
      return List.of(name);
    }
    Stream<String> own =
        config.getEnvsList().stream()
            .filter(variable -> variable.getKey().equals("PATH"))
            .map(variable -> variable.getValue().toStringUtf8());
    Stream<String> inherited =
        image.strings("Env").reversed().stream()
            .filter(variable -> variable.startsWith("PATH="))
            .map(variable -> variable.substring("PATH=".length()));
    String path = Stream.concat(own, inherited).findFirst().orElse(DEFAULT_PATH);
    return Stream.of(path.split(":", MAX_PATH_ENTRIES))
        .filter(entry -> entry.startsWith("/"))
        .map(entry -> entry + "/" + name)
        .toList();
  }

  private void create(byte[] program) throws IOException {
    permit(Files.createDirectories(directory), "rwx------");
    permit(Files.createDirectories(mounted()), "rwxr-xr-x");
    Path launcher = mounted().resolve("launcher");
    Files.deleteIfExists(launcher);
    permit(Files.write(launcher, program), "r-xr-xr-x");
    try (PathHandle parent = PathHandle.of(mounted())) {
      for (Path fifo : List.of(stdout(), stderr())) {
        Files.deleteIfExists(fifo);
        parent.createNode(RawFileNameBytes.of(fifo.getFileName().toString()), S_IFIFO, 0);
        // The command may run as any user, and may open /dev/stdout again.
        permit(fifo, "rw--w--w-");
      }
    }
  }

  private static void permit(Path file, String permissions) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
  }
}
