package kontiki.orchestrator.apiserver.admission;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.PkiException;

/**
 * Authorizes the approval and signing of CSRs per signer, and rejects client CSRs for the
 * system:masters group
 * (https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests/). Combines
 * the CertificateApproval, CertificateSigning and CertificateSubjectRestriction plugins.
 */
public final class CertificateSigningAdmission implements AdmissionPlugin {
  private static final String GROUP = "certificates.k8s.io";
  private static final String CLIENT_SIGNER = "kubernetes.io/kube-apiserver-client";

  private final Authorizer authorizer;
  private final Set<String> plugins;

  /** Makes only the checks of those of the three plugins that are in {@code plugins}. */
  public CertificateSigningAdmission(Authorizer authorizer, Set<String> plugins) {
    this.plugins = plugins;
    this.authorizer = authorizer;
  }

  @Override
  public void validate(AdmissionRequest request) {
    JsonObject object = request.object();
    if (object == null || !request.isForResource(GROUP, "certificatesigningrequests")) {
      return;
    }
    ResourceCall call = request.call();
    JsonObject old = request.old();
    String signer = String.valueOf((old == null ? object : old).stringAt("spec", "signerName"));
    switch (call.subresource()) {
      case "" -> {
        if (plugins.contains("CertificateSubjectRestriction")
            && old == null
            && signer.equals(CLIENT_SIGNER)
            && requestsMastersGroup(call, object)) {
          throw call.forbidden(
              "use of "
                  + CLIENT_SIGNER
                  + " signer with "
                  + ApiUserInfo.MASTERS_GROUP
                  + " group is not allowed");
        }
      }
      case "approval" -> {
        if (plugins.contains("CertificateApproval")) {
          requireSignerPermission(call, "approve", signer);
        }
      }
      case "status" -> {
        if (plugins.contains("CertificateSigning")
            && old != null
            && !Objects.equals(old.get("status"), object.get("status"))) {
          requireSignerPermission(call, "sign", signer);
        }
      }
      default -> {
        // There are no other subresources.
      }
    }
  }

  /** Requires permission for the signer, or for all signers in its domain. */
  private void requireSignerPermission(ResourceCall call, String verb, String signer) {
    String domain = signer.substring(0, Math.max(0, signer.indexOf('/'))) + "/*";
    for (String name : List.of(signer, domain)) {
      AuthorizationAttributes attributes =
          AuthorizationAttributes.ofResource(call.user(), verb, GROUP, "signers", "", name);
      if (authorizer.allows(attributes)) {
        return;
      }
    }
    throw call.forbidden(
        "user not permitted to " + verb + " requests with signerName \"" + signer + "\"");
  }

  private static boolean requestsMastersGroup(ResourceCall call, JsonObject object) {
    return parse(call, object).organizations().contains(ApiUserInfo.MASTERS_GROUP);
  }

  /** Parses {@code spec.request} of a CertificateSigningRequest the same way the signer does. */
  static CertificateRequest parse(ResourceCall call, JsonObject object) {
    byte[] pem =
        Base64.getDecoder().decode(Objects.toString(object.stringAt("spec", "request"), ""));
    try {
      return CertificateRequest.parse(new String(pem, StandardCharsets.US_ASCII));
    } catch (PkiException e) {
      throw call.forbidden("unable to parse csr: " + e.getMessage());
    }
  }
}
