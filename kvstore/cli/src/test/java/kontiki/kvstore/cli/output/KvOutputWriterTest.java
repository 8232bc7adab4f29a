package kontiki.kvstore.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import org.junit.jupiter.api.Test;

class KvOutputWriterTest {
  @Test
  void escapesTextButNotValues() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    KvOutputWriter out = new KvOutputWriter(bytes);
    out.line("member\033[2J");
    out.line(ByteString.copyFromUtf8("value\033[2J"));
    assertThat(bytes.toString(UTF_8)).isEqualTo("member\\u001b[2J\nvalue\033[2J\n");
  }
}
