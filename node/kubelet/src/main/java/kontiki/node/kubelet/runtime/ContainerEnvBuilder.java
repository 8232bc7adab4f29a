package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapKeySelector;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.FileKeySelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretKeySelector;
import io.fabric8.kubernetes.api.model.Service;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;
import org.jspecify.annotations.Nullable;

/** Builds a container's environment from Services, then envFrom, then env. Later values win. */
final class ContainerEnvBuilder {
  /** With the default stack size, Linux cannot start a program with a larger environment. */
  static final int MAX_BYTES = 2 << 20;

  /** The heap overhead of a map entry, excluding its text. */
  private static final int ENTRY_BYTES = 128;

  private final KubeletApiObjectLookup objects;
  private final DownwardApiResolver fields;
  private final EnvFileReader files;
  private final PodSetupHeapLimiter budget;
  private final Map<String, String> variables = new LinkedHashMap<>();
  private long bytes;

  /** Caches the ConfigMaps, Secrets and files, so that each is read once. */
  private final Map<List<String>, Optional<Map<String, String>>> sources = new HashMap<>();

  /** Reads the variables from a file in a volume. Returns none if the file does not exist. */
  interface EnvFileReader {
    Map<String, String> read(String volume, String path);
  }

  ContainerEnvBuilder(
      KubeletApiObjectLookup objects,
      DownwardApiResolver fields,
      EnvFileReader files,
      PodSetupHeapLimiter budget) {
    this.objects = objects;
    this.fields = fields;
    this.files = files;
    this.budget = budget;
  }

  /**
   * Returns the variables in order.
   *
   * @throws ContainerConfigException if a required object or key is missing
   */
  Map<String, String> build(Pod pod, Container container) {
    String namespace = pod.getMetadata().getNamespace();
    boolean serviceLinksEnabled = !Boolean.FALSE.equals(pod.getSpec().getEnableServiceLinks());
    // A Service named kubernetes in the pod's own namespace overrides the API server's.
    ServiceEnvVars.forEach(
        services(pod).stream()
            .filter(service -> serviceLinksEnabled || isApiServerService(service))
            .sorted(Comparator.comparing(service -> !isApiServerService(service)))
            .toList(),
        this::put);
    for (EnvFromSource source : container.getEnvFrom()) {
      String prefix = Objects.requireNonNullElse(source.getPrefix(), "");
      from(namespace, source).forEach((name, value) -> put(prefix + name, value));
    }
    for (EnvVar variable : container.getEnv()) {
      String value = value(pod, container, variable);
      if (value != null) {
        put(variable.getName(), value);
      }
    }
    return variables;
  }

  private void put(String name, String value) {
    budget.charge((long) ENTRY_BYTES + name.length() + value.length());
    String replaced = variables.put(name, value);
    bytes += value.length() + (replaced == null ? name.length() : -replaced.length());
    if (bytes > MAX_BYTES) {
      throw new ContainerConfigException(
          "the environment is larger than %d MiB: move data into volumes, or set enableServiceLinks to false"
              .formatted(MAX_BYTES >> 20));
    }
  }

  private Optional<Map<String, String>> source(
      List<String> key, Supplier<Optional<Map<String, String>>> read) {
    return sources.computeIfAbsent(
        key,
        _ -> {
          budget.charge(PodSetupHeapLimiter.LOOKUP_BYTES);
          Optional<Map<String, String>> data = read.get();
          data.orElse(Map.of())
              .forEach((name, value) ->
                  budget.charge((long) ENTRY_BYTES + name.length() + value.length()));
          return data;
        });
  }

  private Optional<Map<String, String>> configMap(String namespace, String name) {
    return source(
        List.of("configmap", name),
        () -> objects.configMap(namespace, name).map(ContainerEnvBuilder::data));
  }

  private Optional<Map<String, String>> secret(String namespace, String name) {
    return source(
        List.of("secret", name),
        () -> objects.secret(namespace, name).map(KubeletApiObjectLookup::decode));
  }

  private static Map<String, String> data(ConfigMap configMap) {
    Map<String, String> values = new LinkedHashMap<>(configMap.getData());
    values.replaceAll((_, value) -> Objects.requireNonNullElse(value, ""));
    return values;
  }

  /** A static pod starts even if Services are unavailable, since it may be the API server. */
  private List<Service> services(Pod pod) {
    try {
      return objects.services(pod.getMetadata().getNamespace());
    } catch (ContainerConfigException unavailable) {
      if (StaticMirrorCriticalPods.isStatic(pod)) {
        return List.of();
      }
      throw unavailable;
    }
  }

  private static boolean isApiServerService(Service service) {
    return service.getMetadata().getName().equals("kubernetes")
        && "default".equals(service.getMetadata().getNamespace());
  }

  private Map<String, String> from(String namespace, EnvFromSource source) {
    if (source.getConfigMapRef() != null) {
      String name = source.getConfigMapRef().getName();
      return required(
          configMap(namespace, name), source.getConfigMapRef().getOptional(), "configmap", name);
    }
    if (source.getSecretRef() != null) {
      String name = source.getSecretRef().getName();
      return required(secret(namespace, name), source.getSecretRef().getOptional(), "secret", name);
    }
    return Map.of();
  }

  private static Map<String, String> required(
      Optional<Map<String, String>> data, @Nullable Boolean optional, String kind, String name) {
    if (data.isEmpty() && !Boolean.TRUE.equals(optional)) {
      throw new ContainerConfigException(kind + " \"" + name + "\" not found");
    }
    return data.orElse(Map.of());
  }

  private @Nullable String value(Pod pod, Container container, EnvVar variable) {
    EnvVarSource source = variable.getValueFrom();
    if (source == null) {
      return VariableExpander.expand(
          Objects.requireNonNullElse(variable.getValue(), ""), variables::get, budget);
    }
    String namespace = pod.getMetadata().getNamespace();
    if (source.getFieldRef() != null) {
      return fields.field(pod, source.getFieldRef().getFieldPath());
    }
    if (source.getResourceFieldRef() != null) {
      return fields.resource(pod, container, source.getResourceFieldRef());
    }
    if (source.getConfigMapKeyRef() != null) {
      return configMapKey(namespace, source.getConfigMapKeyRef());
    }
    if (source.getSecretKeyRef() != null) {
      return secretKey(namespace, source.getSecretKeyRef());
    }
    if (source.getFileKeyRef() != null) {
      return fileKey(source.getFileKeyRef());
    }
    throw new ContainerConfigException(
        "variable \"" + variable.getName() + "\" has an unsupported valueFrom source");
  }

  private @Nullable String configMapKey(String namespace, ConfigMapKeySelector reference) {
    String name = reference.getName();
    var data = required(configMap(namespace, name), reference.getOptional(), "configmap", name);
    return key(
        data, reference.getKey(), reference.getOptional(), "ConfigMap " + namespace + "/" + name);
  }

  private @Nullable String secretKey(String namespace, SecretKeySelector reference) {
    String name = reference.getName();
    var data = required(secret(namespace, name), reference.getOptional(), "secret", name);
    return key(
        data, reference.getKey(), reference.getOptional(), "Secret " + namespace + "/" + name);
  }

  private @Nullable String fileKey(FileKeySelector reference) {
    String volume = reference.getVolumeName();
    String path = reference.getPath();
    var data = source(List.of("file", volume, path), () -> Optional.of(files.read(volume, path)));
    return key(
        data.orElseThrow(),
        reference.getKey(),
        reference.getOptional(),
        "file " + path + " of volume " + volume);
  }

  private static @Nullable String key(
      Map<String, String> data, String key, @Nullable Boolean optional, String source) {
    String value = data.get(key);
    if (value == null && !Boolean.TRUE.equals(optional)) {
      throw new ContainerConfigException("couldn't find key " + key + " in " + source);
    }
    return value;
  }
}
