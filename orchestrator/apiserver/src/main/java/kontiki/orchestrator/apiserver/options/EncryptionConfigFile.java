package kontiki.orchestrator.apiserver.options;

import static kontiki.orchestrator.apiserver.options.ApiServerConfigParser.invalidField;
import static kontiki.orchestrator.apiserver.options.ApiServerConfigParser.items;
import static kontiki.orchestrator.apiserver.options.ApiServerConfigParser.rejectUnknownFields;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Algorithm;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.GroupResource;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Identity;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Key;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.KmsProvider;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.LocalKeys;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Provider;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Rule;

/** Parses an apiserver.config.k8s.io {@code EncryptionConfiguration}. Errors never reveal keys. */
public final class EncryptionConfigFile {
  private static final String DEFAULT_KMS_TIMEOUT = "3s";
  private static final String UNIX = "unix://";

  private final Set<GroupResource> seenResources = new HashSet<>();
  private final Set<String> kmsNames = new HashSet<>();

  private EncryptionConfigFile() {}

  /**
   * @throws IllegalArgumentException if the file is invalid, naming the field
   */
  public static EncryptionSettings read(byte[] text) {
    JsonObject file = ApiServerConfigParser.read(text, "EncryptionConfiguration", "resources");
    EncryptionConfigFile reader = new EncryptionConfigFile();
    List<Rule> rules = new ArrayList<>();
    for (JsonObject each : items(file, "resources", JsonObject.class)) {
      rules.add(reader.rule(each, "resources[" + rules.size() + "]"));
    }
    if (rules.isEmpty()) {
      throw invalidField("resources", "at least one is required");
    }
    return new EncryptionSettings(rules);
  }

  private Rule rule(JsonObject rule, String path) {
    rejectUnknownFields(rule, path, "resources", "providers");
    List<GroupResource> resources = new ArrayList<>();
    for (String text : items(rule, "resources", String.class)) {
      resources.add(resource(text, path + ".resources[" + resources.size() + "]"));
    }
    List<Provider> providers = new ArrayList<>();
    for (JsonObject each : items(rule, "providers", JsonObject.class)) {
      providers.add(provider(each, path + ".providers[" + providers.size() + "]"));
    }
    if (resources.isEmpty() || providers.isEmpty()) {
      throw invalidField(path, "at least one resource and one provider are required");
    }
    return new Rule(resources, providers);
  }

  private GroupResource resource(String text, String path) {
    GroupResource resource = GroupResource.parse(text);
    String any = EncryptionSettings.ANY;
    if (!text.equals(text.toLowerCase(Locale.ROOT))) {
      throw invalidField(
          path, "\"" + text + "\" has capital letters: use the lower-case plural, such as secrets");
    }
    if (text.equals(any)) {
      throw invalidField(
          path, "use *. for all resources of the core group, or *.* for all resources");
    }
    if (resource.group().equals("events.k8s.io")) {
      throw invalidField(path, "events are stored in the core group: use events");
    }
    if (resource.group().equals(any) && !resource.resource().equals(any)) {
      throw invalidField(path, "\"" + text + "\": specify the group, or use *.* for all resources");
    }
    GroupResource group = new GroupResource(resource.group(), any);
    if (seenResources.contains(new GroupResource(any, any)) || seenResources.contains(group)) {
      throw invalidField(
          path, "\"" + text + "\" has no effect: it is masked by an earlier wildcard");
    }
    seenResources.add(resource);
    return resource;
  }

  private Provider provider(JsonObject provider, String path) {
    rejectUnknownFields(provider, path, "identity", "aescbc", "aesgcm", "secretbox", "kms");
    if (provider.size() != 1) {
      throw invalidField(
          path, "exactly one of identity, aescbc, aesgcm, secretbox and kms is required");
    }
    String kind = provider.keyAt(0);
    JsonObject settings = provider.ensureObject(kind);
    String fieldPath = path + "." + kind;
    return switch (kind) {
      case "identity" -> {
        rejectUnknownFields(settings, fieldPath);
        yield new Identity();
      }
      case "kms" -> kmsProvider(settings, fieldPath);
      default -> localKeys(Algorithm.valueOf(kind.toUpperCase(Locale.ROOT)), settings, fieldPath);
    };
  }

  private static LocalKeys localKeys(Algorithm algorithm, JsonObject settings, String path) {
    rejectUnknownFields(settings, path, "keys");
    List<Key> keys = new ArrayList<>();
    for (JsonObject each : items(settings, "keys", JsonObject.class)) {
      String fieldPath = path + ".keys[" + keys.size() + "]";
      rejectUnknownFields(each, fieldPath, "name", "secret");
      String name = each.string("name", "");
      if (name.isEmpty()) {
        throw invalidField(
            fieldPath + ".name", "is required: it identifies the key in stored values");
      }
      keys.add(new Key(name, secret(each.string("secret", ""), algorithm, fieldPath + ".secret")));
    }
    if (keys.isEmpty()) {
      throw invalidField(path + ".keys", "at least one is required");
    }
    return new LocalKeys(algorithm, keys);
  }

  private static byte[] secret(String text, Algorithm algorithm, String path) {
    byte[] secret;
    try {
      secret = Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      // The exception's message would reveal part of the key.
      secret = new byte[0];
    }
    if (!algorithm.keyBytes().contains(secret.length)) {
      throw invalidField(
          path,
          "must be a base64-encoded key whose length in bytes is one of "
              + algorithm.keyBytes()
              + "; generate one with: head -c 32 /dev/urandom | base64");
    }
    return secret;
  }

  private KmsProvider kmsProvider(JsonObject settings, String path) {
    rejectUnknownFields(settings, path, "apiVersion", "name", "endpoint", "timeout");
    if (!settings.string("apiVersion", "").equals("v2")) {
      throw invalidField(path + ".apiVersion", "must be v2: KMS v1 is not supported");
    }
    String name = settings.string("name", "");
    if (name.isEmpty() || name.contains(":") || !kmsNames.add(name)) {
      throw invalidField(
          path + ".name", "is required, must be unique and must not contain a colon");
    }
    String endpoint = settings.string("endpoint", "");
    if (!endpoint.startsWith(UNIX + "/")) {
      throw invalidField(path + ".endpoint", "must be a Unix socket, such as unix:///run/kms.sock");
    }
    String timeout = settings.string("timeout", DEFAULT_KMS_TIMEOUT);
    Long nanos = GoDuration.parse(timeout);
    if (nanos == null || nanos <= 0) {
      throw invalidField(path + ".timeout", "\"" + timeout + "\" is not a duration such as 3s");
    }
    Path socket = Path.of(endpoint.substring(UNIX.length()));
    return new KmsProvider(name, socket, Duration.ofNanos(nanos));
  }
}
