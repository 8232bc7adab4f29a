package kontiki.orchestrator.apiserver.registry;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.time.Instant;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.jspecify.annotations.Nullable;

/**
 * The strategy for CertificateSigningRequests. The server records the requesting user, because
 * approval depends on it, and a signer's status update cannot approve or deny a request.
 */
final class CsrStrategy implements ResourceStrategy {
  private static final List<String> DECISIONS = List.of("Approved", "Denied");
  private static final String UPDATE_TIME = "lastUpdateTime";
  private static final String TRANSITION_TIME = "lastTransitionTime";

  @Override
  public void recordCreator(JsonObject request, ApiUserInfo user) {
    JsonObject spec = request.ensureObject("spec");
    spec.put("username", user.name());
    spec.put("uid", user.uid());
    spec.put("groups", JsonArray.copyOf(user.groups()));
    spec.put("extra", user.extraJson());
  }

  @Override
  public void prepareForUpdate(JsonObject request, JsonObject old) {
    request.put("spec", JsonObject.deepCopyOf(old.get("spec")));
  }

  /** Verifies that the request is a PKCS #10 request signed with its own key. */
  @Override
  public List<FieldError> validate(JsonObject request) {
    String encoded = request.ensureObject("spec").string("request", "");
    String error = encoded.isEmpty() ? null : verify(Base64.getDecoder().decode(encoded));
    return error == null ? List.of() : List.of(FieldError.invalid("spec.request", encoded, error));
  }

  /** Accepts any subject: whether it can be signed is up to the signer. */
  private static @Nullable String verify(byte[] pem) {
    try (PEMParser parser =
        new PEMParser(new StringReader(new String(pem, StandardCharsets.UTF_8)))) {
      if (!(parser.readObject() instanceof PKCS10CertificationRequest csr)) {
        return "PEM block type must be CERTIFICATE REQUEST";
      }
      PublicKey key = new JcaPKCS10CertificationRequest(csr).getPublicKey();
      return csr.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))
          ? null
          : "the CSR is not signed with its own key";
    } catch (IOException
        | GeneralSecurityException
        | OperatorCreationException
        | PKCSException
        | RuntimeException e) {
      // Bouncy Castle throws many kinds of unchecked exceptions for malformed input.
      return "cannot parse the CSR: " + e.getMessage();
    }
  }

  /** Undoes changes to the decisions. Validation rejects an update that adds or removes one. */
  @Override
  public void prepareForStatusUpdate(JsonObject request, JsonObject old, Instant now) {
    JsonArray conditions = request.listAt("status", "conditions");
    for (String type : DECISIONS) {
      List<JsonObject> before = conditions(old, type);
      if (conditions != null && before.size() == conditions(request, type).size()) {
        Iterator<JsonObject> decisions = before.iterator();
        for (int i = 0; i < conditions.size(); i++) {
          if (conditions.get(i) instanceof JsonObject condition
              && type.equals(condition.get("type"))) {
            conditions.set(i, decisions.next().deepCopy());
          }
        }
      }
    }
    prepareForSubresourceUpdate(request, old, now);
  }

  /** Sets the missing times of the conditions. */
  @Override
  public void prepareForSubresourceUpdate(JsonObject request, JsonObject old, Instant now) {
    for (JsonObject condition : request.objectOrEmpty("status").objects("conditions")) {
      if (condition.get(UPDATE_TIME) == null) {
        condition.put(UPDATE_TIME, Timestamps.seconds(now));
      }
      if (condition.get(TRANSITION_TIME) == null) {
        condition.put(
            TRANSITION_TIME,
            conditions(old, condition.string("type", "")).stream()
                .filter(before -> Objects.equals(before.get("status"), condition.get("status")))
                .map(before -> before.string(TRANSITION_TIME, ""))
                .filter(time -> !time.isEmpty())
                .findFirst()
                .orElse(Timestamps.seconds(now)));
      }
    }
  }

  private static List<JsonObject> conditions(JsonObject request, String type) {
    return request.objectOrEmpty("status").objects("conditions").stream()
        .filter(condition -> type.equals(condition.get("type")))
        .toList();
  }
}
