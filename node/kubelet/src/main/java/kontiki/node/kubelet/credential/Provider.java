package kontiki.node.kubelet.credential;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.node.kubelet.pod.RegistryName;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.GoDuration;

/**
 * The configuration of one credential provider plugin, including the images that it handles.
 *
 * @param name the file name of the plugin binary
 * @param kept how long to cache a response that specifies no duration
 * @param apiVersion the API version of requests and responses
 */
record Provider(
    String name,
    List<RegistryName> images,
    Duration kept,
    String apiVersion,
    List<String> arguments,
    Map<String, String> variables) {
  private static final String FILE_KIND = "CredentialProviderConfig";
  private static final String FILE_GROUP = "kubelet.config.k8s.io/";
  private static final Set<String> VERSIONS =
      Set.of(
          "credentialprovider.kubelet.k8s.io/v1",
          "credentialprovider.kubelet.k8s.io/v1beta1",
          "credentialprovider.kubelet.k8s.io/v1alpha1");

  Provider {
    images = List.copyOf(images);
    arguments = List.copyOf(arguments);
    variables = Map.copyOf(variables);
  }

  /**
   * Parses a CredentialProviderConfig.
   *
   * @throws IllegalArgumentException if a field is invalid; the message names it
   */
  static List<Provider> all(JsonObject file) {
    if (!file.string("apiVersion", "").startsWith(FILE_GROUP)
        || !file.string("kind", "").equals(FILE_KIND)) {
      throw new IllegalArgumentException(
          "the file must have apiVersion: " + FILE_GROUP + "v1 and kind: " + FILE_KIND);
    }
    List<Provider> providers = file.objects("providers").stream().map(Provider::of).toList();
    if (providers.isEmpty()) {
      throw new IllegalArgumentException("providers: at least 1 item in plugins is required");
    }
    return providers;
  }

  private static Provider of(JsonObject fields) {
    String name = fields.string("name", "");
    if (name.isEmpty() || name.equals(".") || name.equals("..") || name.matches(".*[/\\s].*")) {
      throw new IllegalArgumentException(
          "providers.name: \"" + name + "\" is not a valid file name");
    }
    String where = "providers[" + name + "].";
    String version = fields.string("apiVersion", "");
    if (!VERSIONS.contains(version)) {
      throw new IllegalArgumentException(where + "apiVersion: unknown version \"" + version + "\"");
    }
    if (fields.has("tokenAttributes")) {
      throw new IllegalArgumentException(
          where + "tokenAttributes: service account tokens for plugins are not supported");
    }
    List<String> images = fields.strings("matchImages");
    if (images.isEmpty()) {
      throw new IllegalArgumentException(where + "matchImages: Required value");
    }
    Long kept = GoDuration.parse(fields.string("defaultCacheDuration", ""));
    if (kept == null || kept < 0) {
      throw new IllegalArgumentException(where + "defaultCacheDuration: a duration is required");
    }
    Map<String, String> variables = new LinkedHashMap<>();
    fields
        .objects("env")
        .forEach(one -> variables.put(one.string("name", ""), one.string("value", "")));
    return new Provider(
        name,
        images.stream().map(RegistryName::of).toList(),
        Duration.ofNanos(kept),
        version,
        fields.strings("args"),
        variables);
  }

  boolean isFor(RegistryName image) {
    return images.stream().anyMatch(one -> one.covers(image));
  }
}
