package kontiki.orchestrator.apiserver.bootstrap;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the ConfigMap {@code extension-apiserver-authentication} in kube-system, which tells
 * extension API servers which CAs to trust. Safe to run in several API servers at once.
 *
 * <p>CAs and list entries that others have added are kept, as in Kubernetes. An annotation has the
 * hashes of the API server's own entries, so that a rotation can still remove the old CA.
 */
public final class ExtensionAuthenticationPublisher {
  private static final String NAME = "extension-apiserver-authentication";
  private static final String PUBLISHED = "kontiki.io/published-entries";
  private static final int HASH_LENGTH = 16;
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");
  private static final Logger LOG = LoggerFactory.getLogger(ExtensionAuthenticationPublisher.class);

  private final ResourceRegistry registry;
  private final Supplier<JsonObject> data;

  /**
   * @param data supplies the desired data of the ConfigMap
   */
  public ExtensionAuthenticationPublisher(ResourceRegistry registry, Supplier<JsonObject> data) {
    this.registry = registry;
    this.data = data;
  }

  public void maintain() {
    StoredResource configMaps = registry.resource("configmaps");
    ResourceCall call = ResourceCall.internal(configMaps, "kube-system", NAME);
    JsonObject desired = data.get();
    CachedObject existing = configMaps.cache().get(call.key());
    if (existing == null) {
      registry.createIfAbsent(
          call, merge(JsonObject.of("metadata", JsonObject.of("name", NAME)), desired));
    } else if (!merge(existing.tree().deepCopy(), desired).equals(existing.tree())) {
      registry.writer().guaranteedUpdate(call, old -> merge(old, desired));
    }
  }

  /** Writes the desired entries into the ConfigMap, ahead of those of others, and returns it. */
  static JsonObject merge(JsonObject configMap, JsonObject desired) {
    JsonObject existing = configMap.objectOrEmpty("data");
    String published = configMap.stringAt("metadata", "annotations", PUBLISHED);
    JsonObject merged = desired.deepCopy();
    // Without the annotation, the entries are from an earlier release or from before a migration.
    if (published != null) {
      for (String key : existing.keys()) {
        Set<String> all = entries(desired, key);
        Set<String> added = entries(existing, key);
        added.removeIf(entry -> published.contains(hash(key, entry)));
        if (all.addAll(added)) {
          merged.put(
              key, isCaBundle(key) ? String.join("", all) : Json.writeText(List.copyOf(all)));
        }
      }
    }
    String hashes =
        desired.keys().stream()
            .flatMap(key -> entries(desired, key).stream().map(entry -> hash(key, entry)))
            .collect(Collectors.joining(","));
    configMap.ensureObject("metadata").ensureObject("annotations").put(PUBLISHED, hashes);
    return configMap.put("data", merged);
  }

  private static boolean isCaBundle(String key) {
    return key.endsWith("client-ca-file");
  }

  /** Returns the certificates or the list entries under a key. Other keys have none. */
  private static Set<String> entries(JsonObject data, String key) {
    String text = data.string(key, "");
    Set<String> entries = new LinkedHashSet<>();
    if (isCaBundle(key)) {
      CERTIFICATE.matcher(text).results().forEach(block -> entries.add(block.group() + "\n"));
    } else if (key.startsWith("requestheader-") && !text.isEmpty()) {
      try {
        Object list = Json.parse(text.getBytes(StandardCharsets.UTF_8));
        entries.addAll(JsonObject.of(key, list).strings(key));
      } catch (TreeSyntaxException e) {
        LOG.warn("replacing a value that is not JSON configmap={} key={}", NAME, key);
      }
    }
    return entries;
  }

  private static String hash(String key, String entry) {
    return Sha256.hex(key + "=" + entry).substring(0, HASH_LENGTH);
  }
}
