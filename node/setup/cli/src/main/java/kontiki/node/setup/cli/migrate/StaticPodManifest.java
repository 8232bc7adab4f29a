package kontiki.node.setup.cli.migrate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;
import org.jspecify.annotations.Nullable;

/**
 * The flags of a control plane component, read from the static pod manifest that kubeadm wrote.
 *
 * @param flags the values of each flag, by its name without dashes
 * @param mounts the host path of each mount path in the container
 */
record StaticPodManifest(Path file, Map<String, List<String>> flags, Map<Path, Path> mounts) {
  /** The directory that the kubelet watches. */
  static final String ACTIVE = "manifests";

  /** The directory that the operator moves a manifest to in order to stop its pod. */
  static final String STOPPED = "manifests.stopped";

  static Optional<StaticPodManifest> find(Path kubernetesDirectory, String component)
      throws IOException {
    for (String directory : List.of(ACTIVE, STOPPED)) {
      Path file = kubernetesDirectory.resolve(directory).resolve(component + ".yaml");
      if (!Files.notExists(file)) {
        try {
          return Optional.of(parse(file, component));
        } catch (TreeSyntaxException malformed) {
          throw new IOException(file + ": " + malformed.getMessage(), malformed);
        }
      }
    }
    return Optional.empty();
  }

  static StaticPodManifest read(Path kubernetesDirectory, String component) throws IOException {
    return find(kubernetesDirectory, component)
        .orElseThrow(() ->
            new IOException(
                "there is no %s.yaml in %s or %s: run this on a kubeadm control plane node, or set --kubernetes-dir"
                    .formatted(
                        component,
                        kubernetesDirectory.resolve(ACTIVE),
                        kubernetesDirectory.resolve(STOPPED))));
  }

  private static StaticPodManifest parse(Path file, String component) throws IOException {
    for (Object document : Yaml.parseAll(Files.readAllBytes(file), JsonLimits.REQUEST)) {
      JsonObject spec =
          document instanceof JsonObject pod ? pod.ensureObject("spec") : new JsonObject();
      for (JsonObject container : spec.objects("containers")) {
        if (component.equals(container.string("name"))) {
          return new StaticPodManifest(
              file, parseFlags(file, container), parseMounts(spec, container));
        }
      }
    }
    throw new IOException(file + " is not a pod with a container named " + component);
  }

  private static Map<String, List<String>> parseFlags(Path file, JsonObject container)
      throws IOException {
    List<@Nullable Object> words = new ArrayList<>(container.ensureList("command"));
    words.addAll(container.ensureList("args"));
    Map<String, List<String>> flags = new TreeMap<>();
    for (int i = container.ensureList("command").isEmpty() ? 0 : 1; i < words.size(); i++) {
      if (!(words.get(i) instanceof String word) || !word.startsWith("-") || word.contains("$(")) {
        throw new IOException(
            "%s: cannot read argument %d: write each flag as --NAME=VALUE, without variables"
                .formatted(file, i));
      }
      String[] parts = word.replaceFirst("^-+", "").split("=", 2);
      flags
          .computeIfAbsent(parts[0].replace('_', '-'), _ -> new ArrayList<>())
          .add(parts.length == 1 ? "true" : parts[1]);
    }
    return flags;
  }

  private static Map<Path, Path> parseMounts(JsonObject spec, JsonObject container) {
    Map<Path, Path> mounts = new TreeMap<>();
    for (JsonObject mount : container.objects("volumeMounts")) {
      for (JsonObject volume : spec.objects("volumes")) {
        String path = volume.stringAt("hostPath", "path");
        if (path != null && mount.string("name", "").equals(volume.string("name"))) {
          mounts.put(
              Path.of(mount.string("mountPath", "")), Path.of(path, mount.string("subPath", "")));
        }
      }
    }
    return mounts;
  }

  /** Returns whether the kubelet still runs this pod. */
  boolean isActive() {
    return Objects.requireNonNull(file.getParent()).endsWith(ACTIVE);
  }

  List<String> values(String flag) {
    return flags.getOrDefault(flag, List.of());
  }

  /** Returns the last value of a flag, unless that is empty. */
  Optional<String> value(String flag) {
    return values(flag).reversed().stream().findFirst().filter(value -> !value.isEmpty());
  }

  String required(String flag) throws IOException {
    return value(flag)
        .orElseThrow(() ->
            new IOException(file + " does not set --" + flag + ", which the migration needs"));
  }

  Path requiredFile(String flag) throws IOException {
    return hostPath(required(flag));
  }

  /** Translates a path in the container to the host. */
  Path hostPath(String containerPath) {
    Path path = Path.of(containerPath);
    return mounts.entrySet().stream()
        .filter(mount -> path.startsWith(mount.getKey()))
        .max(Comparator.comparingInt(mount -> mount.getKey().getNameCount()))
        .map(mount -> mount.getValue().resolve(mount.getKey().relativize(path)))
        .orElse(path);
  }
}
