package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NfsExportTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -o x       | /a | hard        | nfs.server
          a,b        | /a | hard        | nfs.server
          a:/other b | /a | hard        | nfs.server
          a          | -o | hard        | nfs.path
          a          | /a | -v          | mount option
          a          | /a | hard soft   | mount option
          a          | /a | context="a  | mount option
          """)
  void fieldCannotInjectArgument(String server, String path, String option, String field) {
    assertThatThrownBy(() -> NfsExport.of(server, path, List.of(option), true))
        .hasMessageContaining(field);
  }

  @Test
  void validatesEachOptionAndAppendsReadOnlyLast() throws IOException {
    assertThat(
            NfsExport.of(
                "fd00::1", "/a b", List.of("rw,vers=4.1", "context=\"u:r:t:s0:c1,c2\""), true))
        .isEqualTo(
            new NfsExport(
                "[fd00::1]:/a b", List.of("rw", "vers=4.1", "context=\"u:r:t:s0:c1,c2\"", "ro")));
  }
}
