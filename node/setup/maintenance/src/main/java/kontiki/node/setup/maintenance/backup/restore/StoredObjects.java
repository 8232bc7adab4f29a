package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.EtcdSnapshot;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings;
import kontiki.orchestrator.apiserver.encryption.OfflineEncryption;
import kontiki.orchestrator.apiserver.options.EncryptionConfigFile;
import kontiki.orchestrator.apiserver.storage.StorageException;

/** Reads the API objects in a backup's datastore snapshot, without starting a server. */
public final class StoredObjects {
  /** GROUP/RESOURCE/[NAMESPACE/]NAME. The keys below "ranges" are allocations, not objects. */
  private static final Pattern KEY =
      Pattern.compile("/registry/(?!ranges/)([^/]+)/([^/]+)/(?:([^/]+)/)?[^/]+", Pattern.DOTALL);

  private static final String ENCRYPTION_FLAG = "encryption-provider-config=";

  /**
   * An object in its storage version.
   *
   * @param resource its resource, such as {@code pods} or {@code deployments.apps}
   */
  public record Stored(String resource, JsonObject object) {
    String name() {
      return object.stringOrEmpty("metadata", "name");
    }

    String uid() {
      return object.stringOrEmpty("metadata", "uid");
    }

    /** Leaves out the content, which may be secret. */
    @Override
    public String toString() {
      return resource + "/" + name();
    }
  }

  private StoredObjects() {}

  /**
   * Decodes the selected objects, or throws if one is unreadable.
   *
   * @param filter gets an object's resource, and its namespace or an empty string
   */
  public static void read(
      ClusterBackup.Content content, BiPredicate<String, String> filter, Consumer<Stored> action)
      throws IOException {
    try (FileChannel file = FileChannel.open(content.store());
        OfflineEncryption encryption = new OfflineEncryption(encryptionSettings(content))) {
      new EtcdSnapshot(file, content.store())
          .forEach(stored -> {
            String key = stored.getKey().toStringUtf8();
            Matcher parts = KEY.matcher(key);
            if (parts.matches()) {
              String resource =
                  parts.group(2) + (parts.group(1).equals("core") ? "" : "." + parts.group(1));
              if (filter.test(resource, Objects.requireNonNullElse(parts.group(3), ""))) {
                action.accept(new Stored(resource, decode(key, stored, encryption)));
              }
            }
          });
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }

  /** Returns the number of objects in each namespace. The empty key stands for none. */
  public static SortedMap<String, Long> count(ClusterBackup.Content content) throws IOException {
    SortedMap<String, Long> counts = new TreeMap<>();
    read(
        content,
        (_, namespace) -> {
          counts.merge(namespace, 1L, Long::sum);
          return false;
        },
        _ -> {});
    return counts;
  }

  private static JsonObject decode(String key, KeyValue stored, OfflineEncryption encryption) {
    try {
      byte[] value = encryption.decrypt(key, key, stored.getValue().toByteArray());
      return Json.parseObject(value, JsonLimits.TRUSTED);
    } catch (StorageException | TreeSyntaxException unreadable) {
      // The parser's message could quote part of a Secret.
      String cause = unreadable instanceof StorageException ? unreadable.getMessage() : "not JSON";
      throw new UncheckedIOException(new IOException("cannot read " + key + ": " + cause));
    }
  }

  private static EncryptionSettings encryptionSettings(ClusterBackup.Content content)
      throws IOException {
    byte[] file = content.caFiles().get(SecretEncryptionKeys.FILE);
    for (String flag : content.spec().arguments().of("apiserver")) {
      if (flag.startsWith(ENCRYPTION_FLAG)) {
        file = Files.readAllBytes(Path.of(flag.substring(ENCRYPTION_FLAG.length())));
      }
    }
    return file == null ? new EncryptionSettings(List.of()) : EncryptionConfigFile.read(file);
  }
}
