package kontiki.node.kubelet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.component.auth.RequestRejectedException;
import kontiki.orchestrator.component.auth.ReviewCacheTtls;
import kontiki.orchestrator.component.auth.TokenReviewAuthenticator;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.SelfSignedCertificates;
import org.junit.jupiter.api.Test;

/** Tests how long TokenReview results are cached, and certificates accepted. */
class TokenReviewAuthenticatorTest {
  private final SteppingClock clock = new SteppingClock();
  private final FakeTokenReviewApi api =
      new FakeTokenReviewApi(new MemoryApi(clock, new Random(1)));
  private final TokenReviewAuthenticator reviews =
      new TokenReviewAuthenticator(
          new ApiClient(api),
          new ReviewCacheTtls(Duration.ofMinutes(2), Duration.ZERO, Duration.ZERO),
          clock);

  @Test
  void cachesValidTokenForTwoMinutes() {
    assertThat(reviews.authenticate("token-of-a").user()).isEqualTo("a");
    clock.advance(Duration.ofMinutes(2).minusSeconds(1));
    assertThat(reviews.authenticate("token-of-a").user()).isEqualTo("a");
    assertThat(api.reviews).hasValue(1);
    clock.advance(Duration.ofSeconds(1));
    assertThat(reviews.authenticate("token-of-a").user()).isEqualTo("a");
    assertThat(api.reviews).hasValue(2);
  }

  @Test
  void rejectsCertificateThatHasExpiredSinceTheHandshake() {
    String expired =
        SelfSignedCertificates.generate(CertificateSet.API_SERVER, List.of("host"), Instant.EPOCH)
            .certificates();
    assertThatThrownBy(() -> reviews.authenticate(Pem.certificates(expired, "test"), ""))
        .hasMessageContaining("the client certificate has expired");
  }

  @Test
  void invalidTokenCanBecomeValid() {
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> reviews.authenticate("stolen"))
          .isInstanceOfSatisfying(
              RequestRejectedException.class,
              refusal -> assertThat(refusal.status()).isEqualTo(401));
    }
    assertThat(api.reviews).hasValue(2);
  }
}
