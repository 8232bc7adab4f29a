package kontiki.orchestrator.apiserver.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObjectSizeTest {
  private static final String OBJECT =
      "{'kind':'K','metadata':{'name':'NAME','managedFields':[{'a':{'b':'MANAGED'}}]},'spec':{'a':'SPEC'}}";

  private static long heapBytes(String resource, String json) {
    return ObjectSize.of("/registry/" + resource + "/n/a", json.replace('\'', '"').getBytes(UTF_8))
        .heapBytes();
  }

  @ParameterizedTest
  @CsvSource({
    "core/pods, SPEC, x, 2",
    "apps/deployments, SPEC, {, 2",
    "core/configmaps, SPEC, \u0416, 6",
    "core/pods, MANAGED, x, 1",
    "core/events, SPEC, x, 1",
    "example.com/notes, SPEC, x, 1",
    "example.com/notes, NAME, x, 2"
  })
  void countsACharacterOnceMoreIfInformersDecodeIt(
      String resource, String field, String character, long bytes) {
    assertThat(
            heapBytes(resource, OBJECT.replace(field, character.repeat(2)))
                - heapBytes(resource, OBJECT.replace(field, character)))
        .isEqualTo(bytes);
  }
}
