package kontiki.orchestrator.apiserver.authentication;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.ResourceStrategy;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.pki.ca.SecretCipher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The strategy for Secrets: encrypts the secret part of a bootstrap token before it is stored, so
 * that a user who can read Secrets cannot join a node. Thread-safe.
 *
 * @param cipher empty to store tokens as they are written
 */
public record BootstrapTokenEncryption(Optional<SecretCipher> cipher) implements ResourceStrategy {
  private static final Logger LOG = LoggerFactory.getLogger(BootstrapTokenEncryption.class);
  private static final String NAMESPACE = "kube-system";
  private static final String KEY = "token-secret";
  private static final Pattern CLEAR = Pattern.compile("[a-z0-9]{16}");

  /** Returns the secret part of a token, whether or not it is encrypted. */
  Optional<String> tokenSecret(JsonObject secret) {
    if (!BootstrapTokenAuthenticator.TYPE.equals(secret.get("type"))
        || !ObjectMetadataAccessor.namespace(secret).equals(NAMESPACE)) {
      return Optional.empty();
    }
    String value = secret.stringOrEmpty("data", KEY);
    byte[] bytes =
        cipher
            .flatMap(one -> one.decrypt(ObjectMetadataAccessor.name(secret), value))
            .orElseGet(() -> Base64.getDecoder().decode(value));
    return Optional.of(new String(bytes, StandardCharsets.US_ASCII))
        .filter(CLEAR.asMatchPredicate());
  }

  private boolean needsEncryption(JsonObject secret) {
    return cipher.isPresent()
        && tokenSecret(secret)
            .filter(clear -> base64(clear).equals(secret.at("data", KEY)))
            .isPresent();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** Writing the same token again is no change, so it is allowed for an immutable Secret. */
  @Override
  public void prepareForUpdate(JsonObject secret, JsonObject old) {
    if (needsEncryption(secret) && tokenSecret(secret).equals(tokenSecret(old))) {
      secret.ensureObject("data").put(KEY, old.stringOrEmpty("data", KEY));
    }
  }

  @Override
  public void prepareForStorage(JsonObject secret) {
    if (cipher.isEmpty()) {
      return;
    }
    tokenSecret(secret)
        .ifPresent(clear -> {
          if (needsEncryption(secret)) {
            byte[] bytes = clear.getBytes(StandardCharsets.US_ASCII);
            String name = ObjectMetadataAccessor.name(secret);
            secret.ensureObject("data").put(KEY, cipher.orElseThrow().encrypt(name, bytes));
          }
          removeCopies(ObjectMetadataAccessor.of(secret), clear);
        });
  }

  /** Tools such as kubectl copy the manifest that they have applied into an annotation. */
  private static void removeCopies(JsonObject metadata, String clear) {
    JsonObject annotations = metadata.objectOrEmpty("annotations");
    for (String key : List.copyOf(annotations.keys())) {
      String value = annotations.string(key, "");
      if (value.contains(clear) || value.contains(base64(clear))) {
        annotations.remove(key);
      }
    }
    if (annotations.isEmpty()) {
      metadata.remove("annotations");
    }
  }

  /** Encrypts the tokens that an earlier release, a restore or a migration has left in clear. */
  public void encryptStored(ResourceRegistry registry) {
    StoredResource secrets = registry.resource("secrets");
    for (var cached : secrets.cache().snapshot(NAMESPACE + "/bootstrap-token-").objects()) {
      JsonObject secret = cached.tree();
      if (needsEncryption(secret)) {
        String name = ObjectMetadataAccessor.name(secret);
        try {
          registry
              .writer()
              .guaranteedUpdate(
                  ResourceCall.internal(secrets, NAMESPACE, name), UnaryOperator.identity());
        } catch (StatusException refused) {
          // A webhook that refuses the write must not keep the server from starting.
          LOG.warn(
              "cannot encrypt a bootstrap token, will retry secret={} cause={}",
              name,
              refused.getMessage());
        }
      }
    }
  }
}
