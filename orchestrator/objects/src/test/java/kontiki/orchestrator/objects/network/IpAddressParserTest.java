package kontiki.orchestrator.objects.network;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IpAddressParserTest {
  @ParameterizedTest
  @CsvSource({
    "' 10.1.2.3/16 ', 10.1.0.0/16",
    "::ffff:10.1.2.3/104, 10.0.0.0/8",
    "::ffff:0:0/95, ::fffe:0:0/95"
  })
  void normalizesCidrs(String text, String expected) {
    assertThat(IpAddressParser.requireCidr(text)).hasToString(expected);
  }
}
