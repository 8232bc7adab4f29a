package kontiki.orchestrator.apiserver.signing;

import com.google.protobuf.ByteString;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import kontiki.orchestrator.apiserver.signing.pb.ExternalJWTSignerGrpc;
import kontiki.orchestrator.apiserver.signing.pb.ExternalJWTSignerGrpc.ExternalJWTSignerBlockingStub;
import kontiki.orchestrator.apiserver.signing.pb.FetchKeysRequest;
import kontiki.orchestrator.apiserver.signing.pb.Key;
import kontiki.orchestrator.apiserver.signing.pb.MetadataRequest;
import kontiki.orchestrator.apiserver.signing.pb.SignJWTRequest;
import kontiki.pki.transport.GrpcChannels;

/** A client of Kubernetes' gRPC service {@code v1.ExternalJWTSigner}. Thread-safe. */
final class ExternalSignerClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int KEY_ID_MAX = 1024;
  private static final long EXPIRATION_MIN_SECONDS = 600;
  private static final int RESPONSE_BYTES_MAX = 1 << 20;

  /** The trusted keys, and when to fetch them again. */
  record KeySet(List<VerificationKey> keys, long refreshSeconds) {}

  private final ManagedChannel channel;

  ExternalSignerClient(Path socket) {
    this.channel = GrpcChannels.local(socket);
  }

  private <T> T call(String name, Function<ExternalJWTSignerBlockingStub, T> method)
      throws IOException {
    try {
      return method.apply(
          ExternalJWTSignerGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TIMEOUT)
              .withMaxInboundMessageSize(RESPONSE_BYTES_MAX));
    } catch (StatusRuntimeException e) {
      throw new IOException(name + " failed: " + e.getMessage(), e);
    }
  }

  long maxExpirationSeconds() throws IOException {
    long seconds =
        call("Metadata", signer -> signer.metadata(MetadataRequest.getDefaultInstance()))
            .getMaxTokenExpirationSeconds();
    if (seconds < EXPIRATION_MIN_SECONDS) {
      throw new IOException("its maximum token lifetime is less than 600 seconds: " + seconds);
    }
    return seconds;
  }

  KeySet fetchKeys() throws IOException {
    var response =
        call("FetchKeys", signer -> signer.fetchKeys(FetchKeysRequest.getDefaultInstance()));
    List<VerificationKey> keys = new ArrayList<>();
    for (Key key : response.getKeysList()) {
      String id = key.getKeyId();
      if (id.isEmpty() || id.length() > KEY_ID_MAX) {
        throw new IOException("a key ID is empty or too long");
      }
      keys.add(
          new VerificationKey(id, publicKey(key.getKey()), !key.getExcludeFromOidcDiscovery()));
    }
    long refreshSeconds = response.getRefreshHintSeconds();
    if (keys.isEmpty() || refreshSeconds <= 0) {
      throw new IOException("FetchKeys returned no keys or no refresh hint");
    }
    return new KeySet(keys, refreshSeconds);
  }

  private static PublicKey publicKey(ByteString der) throws IOException {
    X509EncodedKeySpec spec = new X509EncodedKeySpec(der.toByteArray());
    try {
      try {
        return KeyFactory.getInstance("RSA").generatePublic(spec);
      } catch (InvalidKeySpecException notRsa) {
        return KeyFactory.getInstance("EC").generatePublic(spec);
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("a key is not an RSA or ECDSA public key in PKIX form", e);
    }
  }

  /** Returns a token with a valid header. The caller verifies its signature. */
  JWSObject sign(Payload claims) throws IOException {
    String payload = claims.toBase64URL().toString();
    var request = SignJWTRequest.newBuilder().setClaims(payload).build();
    var response = call("Sign", signer -> signer.sign(request));
    JWSObject token;
    try {
      token = JWSObject.parse(response.getHeader() + "." + payload + "." + response.getSignature());
    } catch (ParseException e) {
      throw new IOException("Sign returned a malformed header or signature", e);
    }
    Map<String, Object> header = token.getHeader().toJSONObject();
    if (!header.keySet().equals(Set.of("alg", "kid", "typ")) || !"JWT".equals(header.get("typ"))) {
      throw new IOException("the header must have exactly alg, kid and the typ JWT");
    }
    return token;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
