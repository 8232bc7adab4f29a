package kontiki.node.setup.supervisor;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProcessMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatastorePresenceTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "1, 0, false, true",
    "1, 0, true, false",
    "1, 1, true, true",
    "3, 1, true, false",
    "3, 2, true, true"
  })
  void refusesAQuorumOfEmptyMembers(int members, int withData, boolean hasRun, boolean starts)
      throws IOException {
    Optional<Path> kubeconfig = Optional.of(directory.resolve("config")).filter(_ -> hasRun);
    var spec = new ClusterSpec("id", "m", directory, members, 1, ProcessMode.SHARED, kubeconfig);
    for (int member = 1; member <= members; member++) {
      Path store = Files.createDirectories(spec.layout().store("m" + member));
      if (member <= withData) {
        Files.createFile(store.resolve("data"));
      }
    }
    if (starts) {
      assertThatCode(() -> DatastorePresence.check(spec)).doesNotThrowAnyException();
    } else {
      assertThatThrownBy(() -> DatastorePresence.check(spec))
          .hasMessageContainingAll(spec.layout().store("m" + members).toString(), "start empty");
    }
  }
}
