package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Base64;
import javax.security.auth.x500.X500Principal;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.ca.CertificateSet;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/** Builds CertificateSigningRequests, each with a new key. */
public final class TestCsrs {
  private static final String RESOURCE = "certificates.k8s.io/v1/certificatesigningrequests";

  private TestCsrs() {}

  private static String fields() throws Exception {
    return "'spec':{'signerName':'example.com/conformance','usages':['digital signature'],"
        + "'request':'%s'}".formatted(request());
  }

  /** Returns a new CSR as base64-encoded PEM, the form used in {@code spec.request}. */
  public static String request() throws Exception {
    return request("CN=e2e-example,O=e2e");
  }

  /** Returns a new CSR for the given subject. */
  public static String request(String subject) throws Exception {
    KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
    keys.initialize(256);
    KeyPair pair = keys.generateKeyPair();
    StringWriter pem = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(pem)) {
      writer.writeObject(
          new JcaPKCS10CertificationRequestBuilder(new X500Principal(subject), pair.getPublic())
              .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate())));
    }
    return base64(pem.toString());
  }

  private static String base64(String pem) {
    return Base64.getEncoder().encodeToString(pem.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns the check of all verbs on CSRs and their status, which is given an arbitrary
   * certificate.
   */
  static ApiOperationsCheck operations(ApiFixture api) throws Exception {
    String certificate =
        Files.readString(api.server().pki().certificate(CertificateSet.API_SERVER, "admin"));
    return ApiOperationsCheck.of(RESOURCE, fields())
        .withStatus("'certificate':'" + base64(certificate) + "'");
  }

  static void approve(ApiFixture api) throws Exception {
    String path = ApiFixture.clusterPath(RESOURCE);
    String forged = fields().replace("'spec':{", "'spec':{'username':'system:node:other',");
    JsonObject made = api.create(path, "'metadata':{'name':'approved'}," + forged);
    assertThat(made.stringAt("spec", "username")).isEqualTo("kubernetes-admin");
    assertThat(made.objectAt("spec").strings("groups")).contains("system:authenticated");
    String condition = "{'type':'%s','status':'True','reason':'Test','message':'by the test'}";
    String approval = path + "/approved/approval";
    JsonObject patched =
        api.client()
            .patch(
                approval,
                "merge-patch",
                "{'metadata':{'annotations':{'patchedapproval':'true'}},'status':{'conditions':[%s]}}"
                    .formatted(condition.formatted("ApprovalPatch")))
            .ok();
    assertThat(patched.objectAt("status").objects("conditions")).hasSize(1);
    assertThat(ApiFixture.annotation(patched, "patchedapproval")).isEqualTo("true");
    patched
        .ensureObject("status")
        .ensureList("conditions")
        .add(JsonObject.of("type", "Approved", "status", "True", "reason", "Test", "message", ""));
    JsonObject updated = api.client().put(approval, patched).ok();
    assertThat(updated.objectAt("status").objects("conditions"))
        .extracting(each -> each.string("type"))
        .containsExactly("ApprovalPatch", "Approved");
    assertThat(api.get(approval)).isEqualTo(updated);
    String unapproved = "{'status':{'conditions':[{'type':'Failed','status':'True'}]}}";
    assertThat(
            api.client().patch(path + "/approved/status", "merge-patch", unapproved).rejected(422))
        .contains("may not remove a condition");
    api.client().delete(path + "/approved").ok();
  }
}
