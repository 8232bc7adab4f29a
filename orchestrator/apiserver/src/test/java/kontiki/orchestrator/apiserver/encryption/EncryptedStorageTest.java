package kontiki.orchestrator.apiserver.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Algorithm;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.GroupResource;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Identity;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Key;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.LocalKeys;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Provider;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Rule;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.StorageContract;
import kontiki.orchestrator.apiserver.storage.StorageException;
import org.junit.jupiter.api.Test;

/** Runs the storage contract on the encrypting storage, and checks the underlying values. */
class EncryptedStorageTest extends StorageContract {
  private static final String SECRET = "/registry/core/secrets/default/a";

  private final MemoryStorage delegate = new MemoryStorage();
  private final EncryptedStorage storage =
      new EncryptedStorage(delegate, settings("things.test", keys(Algorithm.AESGCM, "one", 1)));

  @Override
  protected Storage storage() {
    return storage;
  }

  @Override
  protected String prefix() {
    return "/registry/test/things/";
  }

  private static LocalKeys keys(Algorithm algorithm, String name, int secret) {
    byte[] bytes = new byte[32];
    bytes[0] = (byte) secret;
    return new LocalKeys(algorithm, List.of(new Key(name, bytes)));
  }

  private static EncryptionSettings settings(String resource, Provider... providers) {
    return new EncryptionSettings(
        List.of(new Rule(List.of(GroupResource.parse(resource)), List.of(providers))));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private void create(String key, String value) {
    assertThat(storage.create(key, bytes(value), Storage.NO_TTL))
        .isInstanceOf(Storage.WriteResult.Written.class);
  }

  private String found(String key) {
    return new String(storage.get(key).entry().value(), StandardCharsets.UTF_8);
  }

  private String stored(String key) {
    return new String(delegate.get(key).entry().value(), StandardCharsets.UTF_8);
  }

  @Test
  void matchesResourceThenGroupThenWildcard() {
    storage.use(
        new EncryptionSettings(
            List.of(
                new Rule(
                    List.of(GroupResource.parse("secrets")),
                    List.of(keys(Algorithm.SECRETBOX, "k", 1))),
                new Rule(
                    List.of(GroupResource.parse("*.")), List.of(keys(Algorithm.AESCBC, "k", 1))),
                new Rule(List.of(GroupResource.parse("leases.l.io")), List.of(new Identity())),
                new Rule(
                    List.of(GroupResource.parse("*.*")),
                    List.of(keys(Algorithm.AESGCM, "k", 1))))));
    create(SECRET, "{}");
    create("/registry/core/pods/default/a", "{}");
    create("/registry/l.io/leases/default/a", "{}");
    create("/registry/apps/deployments/default/a", "{}");
    assertThat(stored(SECRET)).startsWith("k8s:enc:secretbox:v1:k:").doesNotContain("{}");
    assertThat(stored("/registry/core/pods/default/a")).startsWith("k8s:enc:aescbc:v1:k:");
    assertThat(stored("/registry/l.io/leases/default/a")).isEqualTo("{}");
    assertThat(stored("/registry/apps/deployments/default/a")).startsWith("k8s:enc:aesgcm:v1:k:");
    assertThat(found("/registry/apps/deployments/default/a")).isEqualTo("{}");
  }

  @Test
  void valuesAreReadableButStaleAfterKeyRotation() {
    LocalKeys old = keys(Algorithm.AESCBC, "k", 1);
    // The new key reuses the name, as happens in practice.
    LocalKeys next = keys(Algorithm.AESCBC, "k", 2);
    storage.use(settings("secrets", old));
    create(SECRET, "{}");
    assertThat(storage.isCurrent(SECRET)).isTrue();
    storage.use(settings("secrets", next, old));
    assertThat(found(SECRET)).isEqualTo("{}");
    assertThat(storage.isCurrent(SECRET)).isFalse();
    storage.replace(SECRET, bytes("{}"), storage.get(SECRET).entry().revision(), Storage.NO_TTL);
    assertThat(storage.isCurrent(SECRET)).isTrue();
    storage.use(settings("secrets", next));
    assertThat(found(SECRET)).isEqualTo("{}");
    storage.use(settings("secrets", new Identity(), next));
    assertThat(found(SECRET)).isEqualTo("{}");
    assertThat(storage.isCurrent(SECRET)).isFalse();
  }

  @Test
  void decryptionErrorNamesMissingKey() {
    storage.use(settings("secrets", keys(Algorithm.AESGCM, "one", 1)));
    create(SECRET, "{}");
    storage.use(settings("secrets", keys(Algorithm.AESGCM, "two", 2)));
    assertThatThrownBy(() -> storage.get(SECRET))
        .isInstanceOf(StorageException.class)
        .hasMessageStartingWith("a value of secrets cannot be decrypted: ")
        .hasMessageContaining("has no key for \"k8s:enc:aesgcm:v1:one:\"");
    storage.use(EncryptionSettings.NONE);
    assertThat(storage.list("/registry/", "", 0, 0).entries().getFirst().readError())
        .hasMessageContaining("has no key for");
    List<Storage.Event> events = new ArrayList<>();
    try (var _ =
        storage.watch("/registry/", storage.currentRevision(), new EventCollector(events))) {
      byte[] value = delegate.get(SECRET).entry().value();
      delegate.replace(SECRET, value, delegate.get(SECRET).entry().revision(), Storage.NO_TTL);
      delegate.delete(SECRET, delegate.get(SECRET).entry().revision());
    }
    assertThat(events).extracting(Storage.Event::isDeletion).containsExactly(false, true);
    assertThat(events.getFirst().value()).isEmpty();
    assertThat(events.getFirst().readError()).hasMessageContaining("has no key for");
  }

  @Test
  void readsPlaintextOnlyWithIdentityProvider() {
    storage.use(EncryptionSettings.NONE);
    create(SECRET, "{}");
    storage.use(settings("secrets", keys(Algorithm.AESGCM, "one", 1)));
    assertThatThrownBy(() -> storage.get(SECRET)).hasMessageContaining("add the identity provider");
    storage.use(settings("secrets", keys(Algorithm.AESGCM, "one", 1), new Identity()));
    assertThat(found(SECRET)).isEqualTo("{}");
    assertThat(storage.isCurrent(SECRET)).isFalse();
  }

  private record EventCollector(List<Storage.Event> seen) implements Storage.Listener {
    @Override
    public void changed(List<Storage.Event> events, long revision) {
      seen.addAll(events);
    }

    @Override
    public void ended(Storage.WatchEnd end) {
      throw new AssertionError("the watch ended: " + end);
    }
  }
}
