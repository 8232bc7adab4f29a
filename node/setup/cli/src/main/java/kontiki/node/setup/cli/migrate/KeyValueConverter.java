package kontiki.node.setup.cli.migrate;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.apiserver.encryption.OfflineEncryption;
import kontiki.orchestrator.apiserver.registry.StorageCodec;
import kontiki.orchestrator.apiserver.storage.StorageException;

/**
 * Converts kube-apiserver's keys and values to Kontiki's. Every key ends up in the report: as an
 * object, as a skipped key, or as an error.
 *
 * @param skippedKeys keys to leave out; an entry that ends with a slash is a prefix
 * @param observer receives each decoded object
 */
record KeyValueConverter(
    OfflineEncryption source,
    OfflineEncryption target,
    List<String> skippedKeys,
    BiConsumer<RegistryKey, JsonObject> observer,
    MigrationReport report) {
  /** Each running kube-apiserver keeps a key with its address here. */
  static final String API_SERVER_LEASES = "/registry/masterleases/";

  private static final List<String> INTERNAL_KEYS =
      List.of(
          "compact_rev_key", "/registry/ranges/", "/registry/peerserverleases/", API_SERVER_LEASES);

  Optional<KeyValue> convert(KeyValue stored) {
    String name = stored.getKey().toStringUtf8();
    Optional<String> skipReason =
        match(INTERNAL_KEYS, name)
            .map(key -> key + " (internal to kube-apiserver)")
            .or(() -> match(skippedKeys, name).map(key -> key + " (--skip-key)"));
    if (skipReason.isPresent()) {
      report.countSkippedKey(skipReason.get());
      return Optional.empty();
    }
    try {
      RegistryKey key = RegistryKey.parse(name);
      String targetKey = key.targetKey();
      JsonObject object =
          StoredObjectDecoder.decode(
              key, source.decrypt(targetKey, name, stored.getValue().toByteArray()));
      byte[] value = target.encrypt(targetKey, StorageCodec.encode(object));
      observer.accept(key, object);
      report.countObject(key.resource());
      return Optional.of(
          stored.toBuilder()
              .setKey(ByteString.copyFromUtf8(targetKey))
              .setValue(ByteString.copyFrom(value))
              .build());
    } catch (IllegalArgumentException
        | TreeSyntaxException
        | TypeMismatchException
        | StorageException unreadable) {
      report.error(name, unreadable.getMessage() + "; to leave it out, use --skip-key");
      return Optional.empty();
    }
  }

  private static Optional<String> match(List<String> patterns, String key) {
    return patterns.stream()
        .filter(pattern -> pattern.endsWith("/") ? key.startsWith(pattern) : key.equals(pattern))
        .findFirst();
  }
}
