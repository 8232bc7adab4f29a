package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import kontiki.orchestrator.apiserver.signing.pb.ExternalJWTSignerGrpc;
import kontiki.orchestrator.apiserver.signing.pb.FetchKeysRequest;
import kontiki.orchestrator.apiserver.signing.pb.FetchKeysResponse;
import kontiki.orchestrator.apiserver.signing.pb.Key;
import kontiki.orchestrator.apiserver.signing.pb.MetadataRequest;
import kontiki.orchestrator.apiserver.signing.pb.MetadataResponse;
import kontiki.orchestrator.apiserver.signing.pb.SignJWTRequest;
import kontiki.orchestrator.apiserver.signing.pb.SignJWTResponse;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Service account tokens with an external signer, and tokens in Secrets. */
class TokenSigningTest {
  private static final String ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts";
  private static final String TOKEN = ACCOUNTS + "/a/token";
  private static final String SECRETS = "/api/v1/namespaces/default/secrets";

  @TempDir Path directory;
  private volatile ECKey signing;
  private volatile ECKey listed;
  private ECKey unpublished;
  private TestGrpcServer signer;
  private TestApiServer server;
  private TestClient admin;
  private String accountUid;

  @BeforeEach
  void start() throws Exception {
    signing = newKey("first");
    listed = signing;
    unpublished = newKey("unpublished");
    Path socket = directory.resolve("signer.sock");
    signer = new TestGrpcServer(socket, new Signer().bindService());
    server =
        TestApiServer.withFlags(
            directory,
            EtcdProcess.createPki(directory),
            new MemoryStorage(),
            "--service-account-signing-endpoint=" + socket);
    admin = new TestClient(server);
    accountUid =
        admin
            .post(ACCOUNTS, "{'metadata':{'name':'a'},'secrets':[{'name':'s'}]}")
            .ok()
            .stringAt("metadata", "uid");
  }

  @AfterEach
  void stop() {
    admin.close();
    server.close();
    signer.close();
  }

  private static ECKey newKey(String id) throws JOSEException {
    return new ECKeyGenerator(Curve.P_384).keyID(id).generate();
  }

  private final class Signer extends ExternalJWTSignerGrpc.ExternalJWTSignerImplBase {
    @Override
    public void metadata(MetadataRequest request, StreamObserver<MetadataResponse> out) {
      respond(out, () -> MetadataResponse.newBuilder().setMaxTokenExpirationSeconds(7_200).build());
    }

    @Override
    public void fetchKeys(FetchKeysRequest request, StreamObserver<FetchKeysResponse> out) {
      respond(
          out,
          () ->
              FetchKeysResponse.newBuilder()
                  .addKeys(key(listed))
                  .addKeys(key(unpublished).setExcludeFromOidcDiscovery(true))
                  .setRefreshHintSeconds(3_600)
                  .build());
    }

    @Override
    public void sign(SignJWTRequest request, StreamObserver<SignJWTResponse> out) {
      respond(
          out,
          () -> {
            JWSObject token =
                TokenSigningTest.sign(signing, new Payload(new Base64URL(request.getClaims())));
            return SignJWTResponse.newBuilder()
                .setHeader(token.getHeader().toBase64URL().toString())
                .setSignature(token.getSignature().toString())
                .build();
          });
    }
  }

  private static <T> void respond(StreamObserver<T> out, Callable<T> response) {
    try {
      out.onNext(response.call());
      out.onCompleted();
    } catch (Exception e) {
      out.onError(e);
    }
  }

  private static Key.Builder key(ECKey key) throws JOSEException {
    return Key.newBuilder()
        .setKeyId(key.getKeyID())
        .setKey(ByteString.copyFrom(key.toPublicKey().getEncoded()));
  }

  private static JWSObject sign(ECKey key, Payload claims) throws JOSEException {
    JWSObject token =
        new JWSObject(
            new JWSHeader.Builder(JWSAlgorithm.ES384)
                .keyID(key.getKeyID())
                .type(JOSEObjectType.JWT)
                .build(),
            claims);
    token.sign(new ECDSASigner(key));
    return token;
  }

  private TestClient.Response use(String token) throws Exception {
    admin.awaitCaches();
    try (TestClient client = TestClient.withToken(server, token)) {
      return client.get("/api");
    }
  }

  @Test
  void followsTheSignersKeysAndSurvivesItsOutage() throws Exception {
    TestClient.Response issued = admin.post(TOKEN, "{'spec':{'expirationSeconds':9000}}");
    String first = issued.ok().stringAt("status", "token");
    assertThat(issued.warnings()).contains("shortened to 7200 seconds");
    use(first).ok();
    assertThat(admin.text("/openid/v1/jwks"))
        .contains("\"first\"", "ES384")
        .doesNotContain("unpublished");
    admin.post(TOKEN, "{'metadata':{'uid':'deleted'}}").rejected(409);

    for (ECKey wrong : List.of(unpublished, newKey("first"))) {
      signing = wrong;
      assertThat(admin.post(TOKEN, "{}").rejected(500)).contains("published keys");
    }

    // Another API server got this token from the signer after a rotation.
    listed = newKey("second");
    String second = sign(listed, JWSObject.parse(first).getPayload()).serialize();
    use(second).ok();
    use(first).rejected(401);

    signer.close();
    assertThat(admin.post(TOKEN, "{}").rejected(500)).contains("Sign failed");
    use(first).rejected(401);
    use(second).ok();
    assertThat(admin.text("/readyz")).startsWith("ok");
  }

  @Test
  void tracksAndInvalidatesTokensInSecrets() throws Exception {
    String since =
        admin
            .get(
                "/api/v1/namespaces/kube-system/configmaps/"
                    + "kube-apiserver-legacy-service-account-token-tracking")
            .ok()
            .stringAt("data", "since");
    String prefix = "kubernetes.io/serviceaccount/";
    Map<String, Object> claims =
        Map.of(
            "iss",
            "kubernetes/serviceaccount",
            prefix + "namespace",
            "default",
            prefix + "secret.name",
            "s",
            prefix + "service-account.name",
            "a",
            prefix + "service-account.uid",
            accountUid);
    String token = sign(unpublished, new Payload(claims)).serialize();
    admin.post(SECRETS, "{'metadata':{'name':'s'},'stringData':{'token':'" + token + "'}}").ok();

    assertThat(use(token).warnings()).contains("auto-generated");
    String used =
        admin
            .get(SECRETS + "/s")
            .ok()
            .stringAt("metadata", "labels", "kubernetes.io/legacy-token-last-used");
    assertThat(LocalDate.parse(used)).isAfterOrEqualTo(since);

    String label = "{'metadata':{'labels':{'kubernetes.io/legacy-token-invalid-since':%s}}}";
    admin.patch(SECRETS + "/s", "merge-patch", label.formatted("'2020-01-01'")).ok();
    use(token).rejected(401);
    admin.patch(SECRETS + "/s", "merge-patch", label.formatted("null")).ok();
    use(token).ok();
  }
}
