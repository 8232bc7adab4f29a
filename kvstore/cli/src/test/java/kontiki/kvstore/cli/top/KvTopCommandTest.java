package kontiki.kvstore.cli.top;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.kvstore.cli.EtcdProcess;
import kontiki.kvstore.cli.KvCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs {@code top} against a real etcd over mutual TLS. */
class KvTopCommandTest {
  @TempDir static Path directory;
  private static EtcdProcess etcd;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(EtcdProcess.isInstalled(), "etcd and etcdctl are not installed");
    etcd = EtcdProcess.start(directory);
  }

  @AfterAll
  static void stop() {
    if (etcd != null) {
      etcd.close();
    }
  }

  private static EtcdProcess.Result top(String... more) {
    var out = new ByteArrayOutputStream();
    var err = new StringWriter();
    var line = new CommandLine(new KvCommand(InputStream.nullInputStream(), out).spec());
    line.setErr(new PrintWriter(err));
    line.setExitCodeExceptionMapper(
        failure -> failure instanceof CommandLine.IExitCodeGenerator own ? own.getExitCode() : 1);
    line.setExecutionExceptionHandler((failure, failed, _) -> {
      failed.getErr().println("error: " + failure.getMessage());
      return failed.getExitCodeExceptionMapper().getExitCode(failure);
    });
    var arguments = new ArrayList<>(List.of("top", "--once", "--command-timeout=2m"));
    List<String> flags = etcd.flags();
    boolean others = List.of(more).contains("--endpoints");
    arguments.addAll(others ? flags.subList(1, flags.size()) : flags);
    arguments.addAll(List.of(more));
    int code = line.execute(arguments.toArray(String[]::new));
    return new EtcdProcess.Result(out.toString(StandardCharsets.UTF_8), err.toString(), code);
  }

  @Test
  void outputMatchesEtcdStatus() throws Exception {
    var status = etcd.etcdctl("", List.of("endpoint", "status", "-w", "json")).out();
    var result = top("-w", "json", "--interval", "100ms");
    assertThat(result.code()).as(result.err()).isZero();
    assertThat(result.out())
        .contains("\"name\":\"m1\"", "\"role\":\"leader\"", "\"alarms\":[]")
        .contains("\"term\":" + jsonNumber("raftTerm", status))
        .contains("\"dbSize\":" + jsonNumber("dbSize", status));
  }

  private static String jsonNumber(String name, String json) {
    Matcher matcher = Pattern.compile("\"" + name + "\":([0-9]+)").matcher(json);
    assertThat(matcher.find()).as("%s in %s", name, json).isTrue();
    return matcher.group(1);
  }

  @Test
  void printsPlainLinesWithoutTerminal() {
    var result = top("--interval", "100ms");
    assertThat(result.code()).as(result.err()).isZero();
    assertThat(result.out()).startsWith("MEMBER  ROLE ").contains("\nm1 ", " *leader ");
    assertThat(result.out()).doesNotContain("\033").hasLineCount(2);
  }

  @Test
  void showsUnreachableMemberAlongsideOthers() {
    String down = "127.0.0.1:1";
    var result = top("--interval", "100ms", "--endpoints", etcd.endpoint() + "," + down);
    assertThat(result.code()).as(result.err()).isZero();
    assertThat(result.out()).containsPattern("127.0.0.1:1 +down").contains("\nm1 ", "refused");
  }

  @Test
  void failsWhenNoMemberIsReachable() {
    var result = top("--interval", "100ms", "--endpoints", "127.0.0.1:1");
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).startsWith("error: no member is reachable: 127.0.0.1:1 (");
    assertThat(result.out()).isEmpty();
  }

  @Test
  void rejectsInvalidFlags() {
    assertThat(top("--interval", "1ms").code()).isEqualTo(128);
    assertThat(top("-w", "table").code()).isEqualTo(4);
  }
}
