package kontiki.node.kubelet.pod;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.cri.pb.AuthConfig;
import kontiki.node.kubelet.image.ImageNames;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads registry credentials from a pod's imagePullSecrets, of type kubernetes.io/dockerconfigjson
 * or the legacy kubernetes.io/dockercfg.
 */
public final class PullSecretCredentials implements ImagePullManager.Credentials {
  private static final Logger LOG = LoggerFactory.getLogger(PullSecretCredentials.class);
  private static final String DOCKER_CONFIG_JSON_KEY = ".dockerconfigjson";
  private static final String DOCKER_CFG_KEY = ".dockercfg";

  /** Secrets beyond this limit are not read. */
  static final int MAX_SECRETS = 64;

  /** A larger registry configuration is not parsed. */
  static final int MAX_CONFIG_BYTES = 256 << 10;

  /** The limits on the number and total size of the credentials that a pull tries. */
  static final int MAX_CREDENTIALS = 16;

  static final int MAX_CREDENTIAL_BYTES = 64 << 10;

  private final KubeletApiObjectLookup objects;
  private final PodEventSink events;

  /** A registry pattern and its credentials. */
  private record Entry(RegistryPattern registry, AuthConfig auth) {}

  public PullSecretCredentials(KubeletApiObjectLookup objects, PodEventSink events) {
    this.events = events;
    this.objects = objects;
  }

  @Override
  public List<AuthConfig> of(Pod pod, String image) {
    RegistryPattern repository = RegistryPattern.of(ImageNames.repository(image));
    List<Entry> entries = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    List<String> names =
        pod.getSpec().getImagePullSecrets().stream()
            .map(LocalObjectReference::getName)
            .filter(name -> name != null && !name.isEmpty())
            .distinct()
            .toList();
    if (names.size() > MAX_SECRETS) {
      warn(pod, "Only the first " + MAX_SECRETS + " imagePullSecrets of a pod are used");
    }
    for (String name : names.subList(0, Math.min(names.size(), MAX_SECRETS))) {
      Optional<Secret> secret =
          Names.dnsSubdomain(name).isEmpty() ? find(pod, name) : Optional.empty();
      if (secret.isEmpty()) {
        missing.add(name);
      }
      try {
        read(secret.map(Secret::getData).orElse(Map.of())).stream()
            .filter(entry -> entry.registry.covers(repository))
            .forEach(entries::add);
      } catch (IllegalArgumentException malformed) {
        // The parser's message would quote the secret.
        warn(
            pod,
            "Image pull secret %s is ignored: it is not a valid registry configuration of at most %d KiB"
                .formatted(name, MAX_CONFIG_BYTES >> 10));
      }
      keepMostSpecific(pod, entries);
    }
    if (!missing.isEmpty()) {
      events.warning(
          pod,
          null,
          "FailedToRetrieveImagePullSecret",
          "Unable to retrieve some image pull secrets (%s); attempting to pull the image may not succeed."
              .formatted(String.join(", ", missing)));
    }
    return entries.stream().map(Entry::auth).toList();
  }

  private void keepMostSpecific(Pod pod, List<Entry> entries) {
    entries.sort(Comparator.comparing(Entry::registry));
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).auth.getSerializedSize();
      if (i == MAX_CREDENTIALS || bytes > MAX_CREDENTIAL_BYTES) {
        entries.subList(i, entries.size()).clear();
        warn(
            pod,
            "Only the first %d credentials for an image are tried, up to %d KiB"
                .formatted(MAX_CREDENTIALS, MAX_CREDENTIAL_BYTES >> 10));
      }
    }
  }

  private void warn(Pod pod, String message) {
    events.warning(pod, null, "InvalidImagePullSecret", message);
  }

  /** Returns empty if the Secret is unreadable. The pull proceeds, since it may not need it. */
  private Optional<Secret> find(Pod pod, String name) {
    try {
      return objects.secret(pod.getMetadata().getNamespace(), name);
    } catch (ApiException unreadable) {
      LOG.warn(
          "pod={} secret={} event=pull-secret-unreadable error={}",
          Store.key(pod),
          name,
          unreadable.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Parses the entries of a Secret as leniently as Go's decoders do in Kubernetes
   * (pkg/credentialprovider): field names may have any case, invalid UTF-8 is replaced, and base64
   * may have line breaks.
   */
  private static List<Entry> read(Map<String, String> data) {
    List<Entry> entries = new ArrayList<>();
    List<?> sections = List.of();
    if (data.get(DOCKER_CONFIG_JSON_KEY) != null) {
      sections = valuesOf(json(data.get(DOCKER_CONFIG_JSON_KEY)), "auths");
    } else if (data.get(DOCKER_CFG_KEY) != null) {
      sections = List.of(json(data.get(DOCKER_CFG_KEY)));
    }
    Map<Object, Object> registries = new LinkedHashMap<>();
    for (Object section : sections) {
      if (section instanceof Map<?, ?> more) {
        registries.putAll(more);
      }
    }
    registries.forEach((name, fields) -> {
      if (fields instanceof Map<?, ?> values) {
        entries.add(new Entry(RegistryPattern.of(String.valueOf(name)), auth(values)));
      }
    });
    return entries;
  }

  private static Map<?, ?> json(String base64) {
    byte[] text = Base64.getDecoder().decode(base64);
    if (text.length <= MAX_CONFIG_BYTES
        && Json.read(new String(text, UTF_8).getBytes(UTF_8), Object.class)
            instanceof Map<?, ?> object) {
      return object;
    }
    throw new IllegalArgumentException("too large or not a JSON object");
  }

  private static AuthConfig auth(Map<?, ?> fields) {
    AuthConfig.Builder auth = AuthConfig.newBuilder();
    String encoded = field(fields, "auth");
    if (!encoded.isEmpty()) {
      String[] parts =
          new String(Base64.getDecoder().decode(encoded.replaceAll("[\r\n]", "")), UTF_8)
              .split(":", 2);
      return auth.setUsername(parts[0]).setPassword(parts.length > 1 ? parts[1] : "").build();
    }
    return auth.setUsername(field(fields, "username"))
        .setPassword(field(fields, "password"))
        .build();
  }

  private static String field(Map<?, ?> object, String name) {
    List<?> values = valuesOf(object, name);
    return values.isEmpty() ? "" : values.getLast().toString();
  }

  private static List<?> valuesOf(Map<?, ?> object, String name) {
    return object.entrySet().stream()
        .filter(field -> name.equalsIgnoreCase(String.valueOf(field.getKey())))
        .map(Map.Entry::getValue)
        .filter(Objects::nonNull)
        .toList();
  }
}
