package kontiki.orchestrator.component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OomScoreAdjTest {
  @TempDir Path directory;

  @Test
  void writesScoreIfPermitted() {
    OomScoreAdj.apply(OomScoreAdj.DEFAULT, directory.resolve("adj"));
    assertThat(directory.resolve("adj")).hasContent("-999");
    assertThatNoException().isThrownBy(() -> OomScoreAdj.apply("-1000", directory));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1001", "-1001", "", "low", "010"})
  void rejectsInvalidValues(String value) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> OomScoreAdj.apply(value, directory.resolve("adj")))
        .withMessageContaining("from -1000 to 1000");
  }
}
