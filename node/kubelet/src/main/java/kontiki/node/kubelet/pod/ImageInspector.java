package kontiki.node.kubelet.pod;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.ContainerStatusResponse;
import kontiki.node.cri.pb.Image;
import kontiki.node.kubelet.files.ConfinedPath;
import kontiki.node.kubelet.files.ConfinedPath.IfMissing;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.plan.PodStatusInputs.StatusReason;
import kontiki.node.kubelet.runtime.CriLabels;
import kontiki.node.kubelet.volume.ImageVolumes;
import kontiki.node.kubelet.volume.VolumeException;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.objects.ImageInspection;
import kontiki.orchestrator.objects.ImageInspection.Accounts;
import kontiki.orchestrator.objects.ImageInspection.HealthCheck;
import kontiki.orchestrator.objects.ImageInspection.Request;
import kontiki.orchestrator.objects.ImageInspection.Result;
import kontiki.orchestrator.objects.ImageInspection.User;

/** Responds to an {@link ImageInspection}. It follows no link out of the image. Thread-safe. */
record ImageInspector(CriRuntime runtime, ImageVolumes images) {
  /** The result is stored in the pod's status. */
  private static final int MAX_RESULT_LENGTH = 32 << 10;

  private static final int MAX_FILE_BYTES = 1 << 20;
  private static final int MAX_PATH_DIRECTORIES = 32;
  private static final String DEFAULT_PATH = "/usr/bin:/bin";
  private static final String ID = "[0-9]{1,10}";

  /** Returns the waiting state for a pod's containers, or empty if they should start. */
  Optional<StatusReason> inspect(Pod pod, Image image) {
    String annotation = pod.getMetadata().getAnnotations().get(ImageInspection.ANNOTATION);
    if (annotation == null) {
      return Optional.empty();
    }
    try {
      JsonObject json = Json.parseObject(annotation);
      var request = new Request(json.strings("names"), json.stringOrEmpty("containerId"));
      String result =
          kontiki.orchestrator.client.Json.text(
              describe(
                  Json.parseObject(runtime.imageConfig(image.getId())).objectOrEmpty("config"),
                  images.mount(pod, "inspected.image", image),
                  request.names(),
                  mounts(pod, request.containerId())));
      if (result.length() > MAX_RESULT_LENGTH) {
        throw new IOException("the result is larger than 32 KiB");
      }
      return Optional.of(new StatusReason(ImageInspection.DONE, result));
    } catch (IOException | CriException | VolumeException | TreeSyntaxException failure) {
      PodRuntimeManager.checkInterrupted("inspecting an image");
      return Optional.of(
          new StatusReason(ImageInspection.FAILED, String.valueOf(failure.getMessage())));
    }
  }

  /** Takes an image's configuration, and the directory where its files are mounted. */
  static Result describe(
      JsonObject config, Path root, List<String> names, Map<String, String> mounts)
      throws IOException {
    Accounts accounts = new Accounts(new TreeMap<>(), new TreeMap<>());
    for (String[] user : entries(root, "etc/passwd", names)) {
      if (user.length > 3 && user[3].matches(ID)) {
        accounts
            .users()
            .putIfAbsent(user[0], new User(Long.parseLong(user[2]), Long.parseLong(user[3])));
      }
    }
    for (String[] group : entries(root, "etc/group", names)) {
      accounts.groups().putIfAbsent(group[0], Long.parseLong(group[2]));
    }
    return new Result(
        config.objectOrEmpty("Volumes").keys(),
        healthCheck(config),
        accounts,
        Stream.of("sh", "ls", "cp").allMatch(program -> hasProgram(root, config, program)),
        mounts);
  }

  private static HealthCheck healthCheck(JsonObject config) {
    JsonObject check = config.objectOrEmpty("Healthcheck");
    List<String> test = new ArrayList<>(check.strings("Test"));
    if (test.indexOf("CMD-SHELL") == 0 && !config.strings("Shell").isEmpty()) {
      test.set(0, "CMD");
      test.addAll(1, config.strings("Shell"));
    }
    return new HealthCheck(
        test,
        check.integer("Interval", 0),
        check.integer("Timeout", 0),
        check.integer("StartPeriod", 0),
        check.integer("Retries", 0));
  }

  /** Returns the fields of the lines that have one of the names, and an ID in the third field. */
  private static List<String[]> entries(Path root, String file, List<String> names)
      throws IOException {
    if (names.isEmpty()) {
      return List.of();
    }
    try (PathHandle handle = ConfinedPath.open(root, file, IfMissing.RETURN_NULL)) {
      if (handle == null) {
        return List.of();
      }
      if (!handle.status().isRegularFile() || handle.status().size() > MAX_FILE_BYTES) {
        throw new IOException("/" + file + " must be a regular file of at most 1 MiB");
      }
      return new String(handle.readLast(MAX_FILE_BYTES), UTF_8)
          .lines()
          .map(line -> line.strip().split(":", 5))
          .filter(fields -> fields.length > 2 && fields[2].matches(ID))
          .filter(fields -> names.contains(fields[0]))
          .toList();
    }
  }

  private static boolean hasProgram(Path root, JsonObject config, String program) {
    String path =
        config.strings("Env").stream()
            .filter(variable -> variable.startsWith("PATH="))
            .map(variable -> variable.substring("PATH=".length()))
            .findFirst()
            .orElse(DEFAULT_PATH);
    return Stream.of(path.split(":", -1))
        .limit(MAX_PATH_DIRECTORIES)
        .anyMatch(directory -> hasEntry(root, directory.replaceFirst("^/+", ""), program));
  }

  private static boolean hasEntry(Path root, String directory, String name) {
    try (PathHandle parent = ConfinedPath.open(root, directory, IfMissing.RETURN_NULL);
        PathHandle entry = parent == null ? null : parent.child(RawFileNameBytes.of(name))) {
      return entry != null;
    } catch (IOException notADirectoryOfTheImage) {
      return false;
    }
  }

  /** Only the runtime's own record has the directories that it creates for an image's volumes. */
  private Map<String, String> mounts(Pod pod, String containerId) throws IOException {
    Map<String, String> mounts = new TreeMap<>();
    if (containerId.isEmpty()) {
      return mounts;
    }
    ContainerStatusResponse container = runtime.containerStatus(containerId, true);
    if (!Objects.equals(
        container.getStatus().getLabelsMap().get(CriLabels.POD_NAMESPACE),
        pod.getMetadata().getNamespace())) {
      throw new IOException("the container is not in the pod's namespace");
    }
    Json.parseObject(container.getInfoOrDefault("info", "{}"))
        .objectOrEmpty("runtimeSpec")
        .objects("mounts")
        .forEach(
            mount -> mounts.put(mount.stringOrEmpty("destination"), mount.stringOrEmpty("source")));
    return mounts;
  }
}
