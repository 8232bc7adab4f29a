package kontiki.node.setup.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import kontiki.node.setup.host.processes.ProcessIdentity;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SupervisorStateFileTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "\0\0\0\0", "{\"supervisor\": {", "[]"})
  void treatsDamagedFileAsMissing(String content, @TempDir Path directory) throws IOException {
    Path file = directory.resolve("state.json");
    ProcessIdentity self = ProcessIdentity.current();
    SupervisorStateFile.write(file, self, List.of());
    assertThat(SupervisorStateFile.runningSupervisor(file)).contains(self);

    Files.writeString(file, content);

    assertThat(SupervisorStateFile.runningSupervisor(file)).isEmpty();
    assertThat(SupervisorStateFile.read(file)).isEmpty();
  }
}
