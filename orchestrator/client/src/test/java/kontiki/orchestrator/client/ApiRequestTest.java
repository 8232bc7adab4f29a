package kontiki.orchestrator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApiRequestTest {
  private static ApiRequest delete(String path) {
    return ApiRequest.of("DELETE", path, "application/json", new byte[0]);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a/pods/", "a/pods/?dryRun=All", "/pods", "a/pods/.", "a/pods/..?x=y"})
  void rejectsDeletionWithMissingName(String path) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> delete("/api/v1/namespaces/" + path))
        .withMessageContaining("missing");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a/pods", "a/pods/...", "a/pods/.b", "a/pods?labelSelector=x//"})
  void acceptsDeletionOfObjectOrCollection(String path) {
    assertThat(delete("/api/v1/namespaces/" + path).path()).endsWith(path);
  }
}
