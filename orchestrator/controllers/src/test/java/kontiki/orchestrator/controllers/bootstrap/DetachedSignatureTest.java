package kontiki.orchestrator.controllers.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DetachedSignatureTest {
  private static final String HEADER = "eyJhbGciOiJIUzI1NiIsImtpZCI6Impvc2h1YSJ9";

  /** The expected values come from Kubernetes' own tests. */
  @Test
  void signaturesMatchKubernetes() {
    String text = "Hello from the other side. I must have called a thousand times.";
    String secret = "my voice is my passcode";
    assertThat(DetachedSignature.sign(text, "joshua", secret))
        .isEqualTo(HEADER + "..VShe2taLd-YTrmWuRkcL_8QTNDHYxQIEBsAYYiIj1_8");
    assertThat(DetachedSignature.sign("", "joshua", secret))
        .isEqualTo(HEADER + "..7Ui1ALizW4jXphVUB7xUqC9vLYLL9RZeOFfVLoB7Tgk");
  }

  @Test
  void verifiesOnlyMatchingTokenAndContent() {
    BootstrapToken token = BootstrapToken.parse("abcdef.0123456789abcdef");
    String signature = DetachedSignature.sign("content", token.id(), token.secret());
    assertThat(DetachedSignature.verify(signature, "content", token)).isTrue();
    assertThat(DetachedSignature.verify(signature, "other", token)).isFalse();
    assertThat(
            DetachedSignature.verify(
                signature, "content", BootstrapToken.parse("abcdef.0123456789abcdeg")))
        .isFalse();
    assertThat(DetachedSignature.verify("", "content", token)).isFalse();
  }
}
