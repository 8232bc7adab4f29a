package kontiki.orchestrator.apiserver.options;

import static kontiki.orchestrator.apiserver.options.ConfigurationFile.onlyKnows;
import static kontiki.orchestrator.apiserver.options.ConfigurationFile.wrong;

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
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.KeyService;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.LocalKeys;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Provider;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Rule;

/**
 * Parses an {@code EncryptionConfiguration} of apiserver.config.k8s.io. Error messages never
 * contain key material.
 */
final class EncryptionFile {
  private static final String KEY_SERVICE_TIMEOUT = "3s";
  private static final String UNIX = "unix://";

  private final Set<GroupResource> named = new HashSet<>();
  private final Set<String> keyServices = new HashSet<>();

  private EncryptionFile() {}

  /**
   * @throws IllegalArgumentException if the file is invalid, naming the field
   */
  static EncryptionSettings read(byte[] text) {
    JsonObject file = ConfigurationFile.read(text, "EncryptionConfiguration", "resources");
    EncryptionFile reader = new EncryptionFile();
    List<Rule> rules = new ArrayList<>();
    for (JsonObject each : file.objects("resources")) {
      rules.add(reader.rule(each, "resources[" + rules.size() + "]"));
    }
    if (rules.isEmpty()) {
      throw wrong("resources", "at least one is required");
    }
    return new EncryptionSettings(rules);
  }

  private Rule rule(JsonObject rule, String at) {
    onlyKnows(rule, at, "resources", "providers");
    List<GroupResource> resources = new ArrayList<>();
    for (String text : rule.strings("resources")) {
      resources.add(resource(text, at + ".resources[" + resources.size() + "]"));
    }
    List<Provider> providers = new ArrayList<>();
    for (JsonObject each : rule.objects("providers")) {
      providers.add(provider(each, at + ".providers[" + providers.size() + "]"));
    }
    if (resources.isEmpty() || providers.isEmpty()) {
      throw wrong(at, "at least one resource and one provider are required");
    }
    return new Rule(resources, providers);
  }

  private GroupResource resource(String text, String at) {
    GroupResource resource = GroupResource.parse(text);
    String any = EncryptionSettings.ANY;
    if (!text.equals(text.toLowerCase(Locale.ROOT))) {
      throw wrong(
          at, "\"" + text + "\" has capital letters: use the lower-case plural, such as secrets");
    }
    if (text.equals(any)) {
      throw wrong(at, "use *. for all resources of the core group, or *.* for all resources");
    }
    if (resource.group().equals("events.k8s.io")) {
      throw wrong(at, "events are stored in the core group: use events");
    }
    if (resource.group().equals(any) && !resource.resource().equals(any)) {
      throw wrong(at, "\"" + text + "\": specify the group, or use *.* for all resources");
    }
    GroupResource group = new GroupResource(resource.group(), any);
    if (named.contains(new GroupResource(any, any)) || named.contains(group)) {
      throw wrong(at, "\"" + text + "\" has no effect: it is masked by an earlier wildcard");
    }
    named.add(resource);
    return resource;
  }

  private Provider provider(JsonObject provider, String at) {
    onlyKnows(provider, at, "identity", "aescbc", "aesgcm", "secretbox", "kms");
    if (provider.size() != 1) {
      throw wrong(at, "exactly one of identity, aescbc, aesgcm, secretbox and kms is required");
    }
    String kind = provider.keyAt(0);
    JsonObject settings = provider.ensureObject(kind);
    String place = at + "." + kind;
    return switch (kind) {
      case "identity" -> {
        onlyKnows(settings, place);
        yield new Identity();
      }
      case "kms" -> keyService(settings, place);
      default -> localKeys(Algorithm.valueOf(kind.toUpperCase(Locale.ROOT)), settings, place);
    };
  }

  private static LocalKeys localKeys(Algorithm algorithm, JsonObject settings, String at) {
    onlyKnows(settings, at, "keys");
    List<Key> keys = new ArrayList<>();
    for (JsonObject each : settings.objects("keys")) {
      String place = at + ".keys[" + keys.size() + "]";
      onlyKnows(each, place, "name", "secret");
      String name = each.string("name", "");
      if (name.isEmpty()) {
        throw wrong(place + ".name", "is required: it identifies the key in stored values");
      }
      keys.add(new Key(name, secret(each.string("secret", ""), algorithm, place + ".secret")));
    }
    if (keys.isEmpty()) {
      throw wrong(at + ".keys", "at least one is required");
    }
    return new LocalKeys(algorithm, keys);
  }

  private static byte[] secret(String text, Algorithm algorithm, String at) {
    byte[] secret;
    try {
      secret = Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      // The exception's message would reveal part of the key.
      secret = new byte[0];
    }
    if (!algorithm.keyBytes().contains(secret.length)) {
      throw wrong(
          at,
          "must be a base64-encoded key whose length in bytes is one of "
              + algorithm.keyBytes()
              + "; generate one with: head -c 32 /dev/urandom | base64");
    }
    return secret;
  }

  private KeyService keyService(JsonObject settings, String at) {
    onlyKnows(settings, at, "apiVersion", "name", "endpoint", "timeout");
    if (!settings.string("apiVersion", "").equals("v2")) {
      throw wrong(at + ".apiVersion", "must be v2: KMS v1 is not supported");
    }
    String name = settings.string("name", "");
    if (name.isEmpty() || name.contains(":") || !keyServices.add(name)) {
      throw wrong(at + ".name", "is required, must be unique and must not contain a colon");
    }
    String endpoint = settings.string("endpoint", "");
    if (!endpoint.startsWith(UNIX + "/")) {
      throw wrong(at + ".endpoint", "must be a Unix socket, such as unix:///run/kms.sock");
    }
    String timeout = settings.string("timeout", KEY_SERVICE_TIMEOUT);
    Long nanos = GoDuration.parse(timeout);
    if (nanos == null || nanos <= 0) {
      throw wrong(at + ".timeout", "\"" + timeout + "\" is not a duration such as 3s");
    }
    Path socket = Path.of(endpoint.substring(UNIX.length()));
    return new KeyService(name, socket, Duration.ofNanos(nanos));
  }
}
