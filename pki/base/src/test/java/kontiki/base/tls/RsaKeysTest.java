package kontiki.base.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RsaKeysTest {
  @Test
  void preparedKeyIsUsedOnce() {
    RsaKeys.prepare(1);

    assertThat(Stream.generate(() -> RsaKeys.newKeys().getPublic()).limit(2))
        .doesNotHaveDuplicates();
  }
}
