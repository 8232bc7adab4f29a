package kontiki.node.setup.bootstrap.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import kontiki.base.Release;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionSkewTest {
  @ParameterizedTest
  @CsvSource({
    "2.0.0, 2.0.0, true, true",
    "2.0.0, 2.1.0, true, false",
    "2.0.1, 2.0.0, false, false",
    "2.9.0, 2.10.0, true, false",
    "2.10.0, 2.9.0, false, false",
    "2.0.0-rc.1, 2.0.0, true, false",
    "2.0.0, 2.0.0-rc.1, false, false",
    "2.1.0, 2.1.0 2.0.0, false, true",
    "2.0.0, 2.1.0 2.0.0, true, true",
    "2.0.0, unversioned, false, false",
    "2.0.0, 2.0.0 unversioned, false, true",
    "2.0.0, upstream, true, true",
    "2.0.0, garbage, true, false"
  })
  void decidesWhichHostsMayRun(String host, String servers, boolean worker, boolean controlPlane) {
    var skew = new VersionSkew(Stream.of(servers.split(" ")).map(this::response).toList());
    Release release = new Release(host, "abc");
    assertThat(skew.workerProblem(release).isEmpty()).isEqualTo(worker);
    assertThat(skew.controlPlaneProblem(release).isEmpty()).isEqualTo(controlPlane);
  }

  @Test
  void aHostCannotJoinWithoutAResponse() {
    assertThatThrownBy(() -> new VersionSkew(List.of()).requireCanJoin(false))
        .hasMessageContaining("no API server has reported its version");
  }

  private VersionSkew.Response response(String word) {
    return switch (word) {
      case "unversioned" -> new VersionSkew.Unversioned("a:6443");
      case "upstream" -> new VersionSkew.Upstream();
      default -> new VersionSkew.Versioned("a:6443", word);
    };
  }
}
