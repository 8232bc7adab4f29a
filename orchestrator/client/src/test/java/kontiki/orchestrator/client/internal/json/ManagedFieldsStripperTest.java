package kontiki.orchestrator.client.internal.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManagedFieldsStripperTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\'',
      value = {
        "{} | {}",
        "{\"a\":1,\"managedFields\":[],\"b\":2} | {\"a\":1,\"b\":2}",
        "{\"a\":1,\"managedFields\":[{\"x\":[[]]},{\"k:{\\\"]\\\":\\\"\\\\\\\"}\":[]}]} |"
            + " {\"a\":1}",
        "{\"managedFields\":[{}]} | {}",
        "[{\"managedFields\":[1],\"a\":1},{\"b\":\"\\\"managedFields\\\":[\",\"managedFields\":[]}]"
            + " | [{\"a\":1},{\"b\":\"\\\"managedFields\\\":[\"}]",
        "{\"managedFields\":{\"type\":\"array\"}} | {\"managedFields\":{\"type\":\"array\"}}",
        "{\"a\":1,\"managedFields\":[{\"b\" | {\"a\":1",
      })
  void stripsManagedFields(String json, String left) {
    byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
    int length = ManagedFieldsStripper.strip(bytes);
    assertThat(new String(bytes, 0, length, StandardCharsets.UTF_8)).isEqualTo(left);
  }
}
