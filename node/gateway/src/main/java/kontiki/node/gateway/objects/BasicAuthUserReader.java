package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.NginxAnnotationReader.require;

import io.fabric8.kubernetes.api.model.Secret;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import kontiki.node.gateway.password.HtpasswdHash;
import kontiki.orchestrator.client.Store;

/** Reads the users in the Secrets of one namespace, each Secret once. */
final class BasicAuthUserReader {
  static final int MAX_SECRETS = 50;
  static final int MAX_BYTES = 128 << 10;

  /** {@code unusable} counts the entries whose hash is unknown or too expensive. */
  record Users(Map<String, HtpasswdHash> hashes, int unusable) {
    Optional<String> problem() {
      return unusable == 0
          ? Optional.empty()
          : Optional.of(
              ("%d users in the auth-secret cannot sign in: their password hash has an unknown"
                      + " format, a bcrypt cost above %d or more than %d rounds. Regenerate it with"
                      + " htpasswd -B")
                  .formatted(unusable, HtpasswdHash.MAX_BCRYPT_COST, HtpasswdHash.MAX_SHA_ROUNDS));
    }
  }

  private record Key(String name, boolean isMap) {}

  private final String namespace;
  private final AuthSecrets secrets;
  private final Set<String> names = new HashSet<>();
  private final Map<Key, Users> parsed = new HashMap<>();
  private final Map<Key, ObjectProblem> problems = new HashMap<>();

  BasicAuthUserReader(String namespace, AuthSecrets secrets) {
    this.namespace = namespace;
    this.secrets = secrets;
  }

  /**
   * @param isMap whether each key of the Secret is a user; otherwise its key {@code auth} is a file
   * @return empty while the Secret is loading
   * @throws IllegalArgumentException if the Secret cannot be used
   */
  Optional<Users> users(String name, boolean isMap) {
    require(
        names.contains(name) || names.size() < MAX_SECRETS,
        "the Ingresses of a namespace may name at most " + MAX_SECRETS + " such Secrets");
    names.add(name);
    if (!(secrets.get(Store.key(namespace, name)) instanceof AuthSecrets.State.Loaded known)) {
      return Optional.empty();
    }
    Secret secret =
        known
            .secret()
            .orElseThrow(
                () -> new IllegalArgumentException("the Secret " + name + " does not exist"));
    Key key = new Key(name, isMap);
    try {
      Users users = parsed.computeIfAbsent(key, _ -> parse(secret, isMap));
      users.problem().ifPresent(message -> report(key, secret, message));
      return Optional.of(users);
    } catch (IllegalArgumentException e) {
      report(key, secret, "Ingresses with this auth-secret are blocked: " + e.getMessage());
      throw e;
    }
  }

  private void report(Key key, Secret secret, String message) {
    problems.put(key, new ObjectProblem(secret, IngressProblem.Reason.USERS_IGNORED, message));
  }

  /** Returns the problems of the Secrets that were read. */
  Collection<ObjectProblem> problems() {
    return problems.values();
  }

  private static Users parse(Secret secret, boolean isMap) {
    Map<String, String> data = Objects.requireNonNullElse(secret.getData(), Map.of());
    require(isMap || data.containsKey("auth"), "the Secret has no key auth");
    Map<String, String> used = isMap ? data : Map.of("auth", data.getOrDefault("auth", ""));
    long bytes =
        used.entrySet().stream()
            .mapToLong(entry -> entry.getKey().length() + entry.getValue().length() * 3L / 4)
            .sum();
    require(bytes <= MAX_BYTES, "the Secret's users take more than " + MAX_BYTES + " bytes");
    Map<String, String> texts = new HashMap<>();
    used.forEach((key, value) -> {
      String text = new String(Base64.getDecoder().decode(value), StandardCharsets.ISO_8859_1);
      if (isMap) {
        texts.put(key, text.strip());
      } else {
        text.lines()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(line -> line.split(":", 3))
            .forEach(
                fields -> texts.putIfAbsent(fields[0], fields.length > 1 ? fields[1].strip() : ""));
      }
    });
    Map<String, HtpasswdHash> hashes = new HashMap<>();
    texts.forEach(
        (user, text) -> HtpasswdHash.parse(text).ifPresent(hash -> hashes.put(user, hash)));
    return new Users(hashes, texts.size() - hashes.size());
  }
}
