package kontiki.orchestrator.apiserver.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.Test;

class CachedObjectTest {
  private static final String STORED =
      "{\"kind\":\"Pod\",\"apiVersion\":\"v1\",\"metadata\":{\"name\":\"a\"},\"spec\":{}}";

  private final CachedObject object =
      CachedObject.of(
          new Storage.Entry("/registry/core/pods/n/a", STORED.getBytes(StandardCharsets.UTF_8), 17),
          tree -> Map.of());

  @Test
  void resourceVersionIsServedButNotStored() {
    assertThat(new String(object.json(), StandardCharsets.UTF_8))
        .isEqualTo(STORED.replace("{\"name\"", "{\"resourceVersion\":\"17\",\"name\""));
    assertThat(new String(object.stored().value(), StandardCharsets.UTF_8)).isEqualTo(STORED);
    assertThat(object.stored().revision()).isEqualTo(17);
  }
}
