package kontiki.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class VolumeLogVerifierTest {
  private final VolumeLogVerifier verifier = new VolumeLogVerifier();

  @Test
  void acceptsNewWriterAndTruncatedRead() {
    verifier.verify("1000001 a\n1000002 a\n");
    verifier.verify("1000001 a\n10000");
    verifier.verify("1000001 a\n1000002 a\n1000003 b\n");
    assertThat(verifier.violation()).isEmpty();
    assertThat(verifier.length()).isEqualTo(3);
  }

  @Test
  void detectsLostLineAfterLogGrowsAgain() {
    verifier.verify("1000001 a\n1000002 a\n");
    verifier.verify("1000001 a\n1000002 b\n1000003 b\n");
    assertThat(verifier.violation()).hasValue("line 2 of its file is 1000002 b, but was 1000002 a");
  }

  @Test
  void detectsAndRemembersConcurrentWriters() {
    verifier.verify("1000001 a\n1000002 a\n1000002 b\n");
    verifier.verify("1000001 a\n1000002 a\n1000003 a\n");
    assertThat(verifier.violation()).hasValue("line 3 of its file is 1000002 b");
  }
}
