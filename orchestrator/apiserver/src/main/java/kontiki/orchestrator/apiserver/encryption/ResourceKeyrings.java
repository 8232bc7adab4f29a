package kontiki.orchestrator.apiserver.encryption;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.encryption.EncryptionAtRestCiphers.PrefixedCipher;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Algorithm;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.GroupResource;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Identity;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Key;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.KmsProvider;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.LocalKeys;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Provider;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Rule;
import kontiki.orchestrator.apiserver.reload.ReloadableReference;
import org.jspecify.annotations.Nullable;

/** The keyring of each resource, built from an encryption configuration. Thread-safe. */
final class ResourceKeyrings implements ReloadableReference.Resource {
  private static final String CORE = "core";

  private final Map<GroupResource, EncryptionAtRestCiphers> keyrings = new HashMap<>();
  private final List<EnvelopeCipher> envelopes = new ArrayList<>();

  ResourceKeyrings(EncryptionSettings settings) {
    for (Rule rule : settings.rules()) {
      List<PrefixedCipher> ciphers = rule.providers().stream().flatMap(this::ciphers).toList();
      for (GroupResource resource : rule.resources()) {
        // A resource may appear in several rules; their providers are concatenated.
        keyrings.merge(
            resource, new EncryptionAtRestCiphers(ciphers), EncryptionAtRestCiphers::followedBy);
      }
    }
  }

  private Stream<PrefixedCipher> ciphers(Provider provider) {
    return switch (provider) {
      case Identity _ -> Stream.of(new PrefixedCipher("", null));
      case LocalKeys local ->
          local.keys().stream()
              .map(key ->
                  new PrefixedCipher(
                      prefix(local.algorithm(), key), cipher(local.algorithm(), key)));
      case KmsProvider service -> {
        EnvelopeCipher envelope = EnvelopeCipher.open(service);
        envelopes.add(envelope);
        yield Stream.of(new PrefixedCipher("k8s:enc:kms:v2:" + service.name() + ":", envelope));
      }
    };
  }

  private static String prefix(Algorithm algorithm, Key key) {
    return "k8s:enc:" + algorithm.name().toLowerCase(Locale.ROOT) + ":v1:" + key.name() + ":";
  }

  private static ValueCipher cipher(Algorithm algorithm, Key key) {
    return switch (algorithm) {
      case AESCBC -> new AesCipher(AesCipher.Mode.CBC, key.secret());
      case AESGCM -> new AesCipher(AesCipher.Mode.GCM, key.secret());
      case SECRETBOX -> new SecretboxCipher(key.secret());
    };
  }

  /** Returns the keyring for the value at a storage key. */
  EncryptionAtRestCiphers keyringFor(String key) {
    if (keyrings.isEmpty() || !key.startsWith(WatchCacheUpdater.ROOT)) {
      return EncryptionAtRestCiphers.PLAIN;
    }
    int group = key.indexOf('/', WatchCacheUpdater.ROOT.length());
    int resource = group < 0 ? -1 : key.indexOf('/', group + 1);
    return resource < 0
        ? EncryptionAtRestCiphers.PLAIN
        : keyringFor(
            key.substring(WatchCacheUpdater.ROOT.length(), group),
            key.substring(group + 1, resource));
  }

  private EncryptionAtRestCiphers keyringFor(String storedGroup, String resource) {
    String group = storedGroup.equals(CORE) ? "" : storedGroup;
    return Stream.of(
            new GroupResource(group, resource),
            new GroupResource(group, EncryptionSettings.ANY),
            new GroupResource(EncryptionSettings.ANY, EncryptionSettings.ANY))
        .map(keyrings::get)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(EncryptionAtRestCiphers.PLAIN);
  }

  /** Returns why a KMS plugin is currently unusable, or null if all are healthy. */
  @Nullable String problem() {
    String problems =
        envelopes.stream()
            .map(EnvelopeCipher::problem)
            .filter(Objects::nonNull)
            .collect(Collectors.joining("; "));
    return problems.isEmpty() ? null : problems;
  }

  @Override
  public void close() {
    envelopes.forEach(EnvelopeCipher::close);
  }
}
