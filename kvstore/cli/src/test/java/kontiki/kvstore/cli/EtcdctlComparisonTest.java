package kontiki.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares standard output, byte for byte, and exit codes with etcdctl on a real etcd. Both tools
 * run the mutating commands, so counters are masked in their output.
 */
@Tag("long")
class EtcdctlComparisonTest {
  private static final String ANY_VALUE = "a\tü\"\\\u0001\u00ff \u2028x\u00a0é<>&";

  @TempDir static Path directory;
  private static EtcdProcess etcd;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(EtcdProcess.isInstalled(), "etcd and etcdctl are not installed");
    etcd = EtcdProcess.start(directory);
    for (String key : List.of("k1", "k2", "k3", "k4")) {
      etcdctl("put", key, "value of " + key);
    }
    etcdctl("put", "k2", "newer value");
    etcdctl("put", "strange", ANY_VALUE);
    etcdctl("put", "gone", "soon");
    etcdctl("del", "gone");
  }

  @AfterAll
  static void stop() {
    if (etcd != null) {
      etcd.close();
    }
  }

  private static EtcdProcess.Result etcdctl(String... arguments) throws Exception {
    return etcd.etcdctl("", List.of(arguments));
  }

  static EtcdProcess.Result kv(String input, List<String> arguments) {
    return etcd.kv(input, arguments);
  }

  private static void assertSame(String... arguments) throws Exception {
    assertSame("", List.of(arguments), false);
  }

  private static void assertSame(String input, List<String> arguments, boolean masked)
      throws Exception {
    var theirs = etcd.etcdctl(input, arguments);
    var ours = kv(input, arguments);
    String expected = masked ? mask(theirs.out()) : theirs.out();
    assertThat(masked ? mask(ours.out()) : ours.out())
        .as("%s: %s / %s", arguments, theirs.err(), ours.err())
        .isEqualTo(expected);
    assertThat(ours.code())
        .as("exit code of %s: %s / %s", arguments, theirs.err(), ours.err())
        .isEqualTo(theirs.code());
  }

  /** Masks numbers that differ between two runs of a command. */
  private static String mask(String text) {
    return text.replaceAll("(evision\"? ?:)\\s?\\d+", "$1 N")
        .replaceAll("(ersion\"? ?:)\\s?\\d+", "$1 N")
        .replaceAll("(\"raft[A-Za-z]*Index\":|\"Raft[A-Za-z]*Index\" :)\\s?\\d+", "$1 N")
        .replaceAll("(?m)\\d+, \\d+, $", "N, N, ")
        .replaceAll("\\d+ \\|", "N |")
        .replaceAll("(\"TTL\" : |\"ttl\":|remaining\\()\\d+", "$1N")
        .replaceAll("(\"ID\" ?: ?)\\d+", "$1 N")
        .replaceAll("lease [0-9a-f]{16}", "lease ID")
        .replaceAll("[0-9.]+(µs|Âµs|ms|s)\\b", "TIME");
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "fields", "json", "protobuf"})
  void readsMatchEtcdctl(String format) throws Exception {
    for (String arguments :
        List.of(
            "get k1",
            "get nothing",
            "get k1 k3",
            "get --prefix k",
            "get --prefix k --limit 2",
            "get --prefix k --keys-only",
            "get --from-key k3",
            "get --prefix k --sort-by VALUE",
            "get --prefix k --order DESCEND",
            "get --prefix k --sort-by=modify --order=ascend",
            "get k2 --rev 3",
            "get k2 --consistency s",
            "get strange",
            "get strange --hex",
            "member list",
            "lease list",
            "lease timetolive 1234")) {
      if (format.equals("protobuf") && arguments.startsWith("lease")) {
        continue; // See ProtobufPrinter for the reason.
      }
      var words = new ArrayList<>(Arrays.asList(arguments.split(" ")));
      words.addAll(List.of("-w", format));
      assertSame(words.toArray(String[]::new));
    }
    assertSame("get", "", "--prefix", "--keys-only", "-w", format);
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "fields", "json", "table"})
  void endpointCommandsMatchEtcdctl(String format) throws Exception {
    assertSame("", List.of("endpoint", "status", "-w", format), true);
    assertSame("", List.of("endpoint", "status", "--cluster", "-w", format), true);
    assertSame("endpoint", "hashkv", "-w", format);
    assertSame("member", "list", "-w", format);
    // etcdctl 3.4 prints simple health output to standard error; later versions and kv use standard
    // output.
    if (format.equals("fields") || format.equals("json")) {
      assertSame("", List.of("endpoint", "health", "-w", format), true);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "fields", "json"})
  void writesMatchEtcdctl(String format) throws Exception {
    for (String arguments :
        List.of(
            "put w1 x",
            "put w1 x --prev-kv",
            "put w1 --ignore-value --prev-kv",
            "del nothing",
            "put d1 x",
            "lease grant 100")) {
      var words = new ArrayList<>(Arrays.asList(arguments.split(" ")));
      words.addAll(List.of("-w", format));
      assertSame("", words, true);
    }
    assertSame("from input", List.of("put", "w2", "-w", format), true);
    assertThat(etcdctl("get", "w2", "--print-value-only").out()).isEqualTo("from input\n");
    String transaction =
        """
        value("k1") = "value of k1"
        mod("nothing") = "0"

        get k1
        put w3 "two words"
        del nothing

        get k2

        """;
    assertSame(transaction, List.of("txn", "-w", format), true);
    assertSame(transaction.replace("\"0\"", "\"7\""), List.of("txn", "-w", format), true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "fields", "json"})
  void deletesMatchEtcdctl(String format) throws Exception {
    var words = List.of("del", "--prefix", "a", "--prev-kv", "-w", format);
    var results = new ArrayList<String>();
    for (boolean ours : new boolean[] {true, false}) {
      etcdctl("put", "a1", "x");
      etcdctl("put", "a2", "y");
      results.add(mask((ours ? kv("", words) : etcd.etcdctl("", words)).out()));
    }
    assertThat(results.getFirst()).isEqualTo(results.getLast()).hasSizeGreaterThan(10);
  }

  @Test
  void leaseCommandsMatchEtcdctl() throws Exception {
    String id = etcdctl("lease", "grant", "1000").out().split(" ")[1];
    etcdctl("put", "leased", "x", "--lease", id);
    for (String format : List.of("simple", "fields", "json")) {
      assertSame("lease", "list", "-w", format);
      assertSame("", List.of("lease", "timetolive", id, "--keys", "-w", format), true);
      assertSame("", List.of("lease", "keep-alive", "--once", id, "-w", format), true);
    }
    assertSame("get", "leased", "-w", "fields");
    assertThat(kv("", List.of("lease", "revoke", id)).out())
        .isEqualTo("lease " + id + " revoked\n");
    assertThat(etcdctl("get", "leased").out()).isEmpty();
    assertSame("lease", "revoke", id);
  }

  @Test
  void maintenanceCommandsMatchEtcdctl() throws Exception {
    String member = etcdctl("member", "list").out().split(",")[0];
    for (String format : List.of("simple", "json", "fields", "table")) {
      assertSame("move-leader", member, "-w", format);
    }
    assertSame("move-leader", "1234");
    assertSame("defrag");
    assertSame("defrag", "--cluster");
    assertSame("member", "update", member, "--peer-urls=" + peerUrl());
  }

  /** Returns the member's current peer URL, so that an update changes nothing. */
  private static String peerUrl() throws Exception {
    return etcdctl("member", "list").out().split(", ")[3];
  }

  @Test
  void etcdctlReadsSavedSnapshot() throws Exception {
    String file = directory.resolve("saved.db").toString();
    assertThat(kv("", List.of("snapshot", "save", file)).out())
        .isEqualTo("Snapshot saved at " + file + "\n");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(file))))
        .isEqualTo("rw-------");
    // etcdctl 3.4 counts the records of all buckets as keys; later versions and kv count only keys.
    for (String format : List.of("simple", "json", "fields")) {
      assertThat(withoutKeyCount(kv("", List.of("snapshot", "status", file, "-w", format)).out()))
          .isEqualTo(withoutKeyCount(etcdctl("snapshot", "status", file, "-w", format).out()));
    }
    assertThat(kv("", List.of("snapshot", "status", file, "-w", "json")).out())
        .contains(
            "\"totalKey\":"
                + (etcdctl("get", "", "--prefix", "--keys-only")
                    .out()
                    .lines()
                    .filter(line -> !line.isEmpty())
                    .count()));
    assertThat(kv("", List.of("snapshot", "save", directory + "/none/saved.db")).err())
        .isEqualTo(
            "error: cannot write " + directory + "/none/saved.db: its directory does not exist\n");
    assertThat(kv("", List.of("snapshot", "status", directory + "/none.db")).code()).isEqualTo(128);
    assertThat(kv("", List.of("snapshot", "status", "/etc/passwd")).err())
        .contains("error: not an etcd database");
    assertThat(directory.resolve("none/saved.db.part")).doesNotExist();
  }

  private static String withoutKeyCount(String status) {
    return status
        .replaceAll("\"totalKey\":\\d+", "")
        .replaceAll("\"Keys\" : \\d+", "")
        .replaceAll("^(\\w+, \\d+), \\d+,", "$1,");
  }

  @Test
  void exitCodesMatchEtcdctl() throws Exception {
    for (String arguments :
        List.of(
            "get",
            "get a --prefix --from-key",
            "get a b --prefix",
            "get a --print-value-only -w json",
            "get a --consistency x",
            "get a --sort-by FOO",
            "get a --order FOO",
            "get a --rev 99999",
            "get a -w foo",
            "get a -w table",
            "put",
            "put --ignore-value a b",
            "put --ignore-value nothing",
            "put a b --lease zz",
            "put a b --lease 1234",
            "del",
            "del a b --prefix",
            "lease revoke zz",
            "lease revoke 1",
            "lease keep-alive --once 1",
            "compaction 999999",
            "lease list -w table",
            "lock",
            "elect",
            "elect e",
            "elect -l e x",
            "elect a b c",
            "move-leader",
            "move-leader zz",
            "watch",
            "make-mirror",
            "make-mirror a b",
            "member update zz --peer-urls=https://127.0.0.1:1",
            "endpoint status -w protobuf")) {
      assertSame(arguments.split(" "));
    }
    assertSame("get", "");
    assertSame("bogus\n\n\n\n", List.of("txn"), false);
    assertSame("mod(\"a\") > \"0\"\n\nbogus a\n\n\n", List.of("txn"), false);
    assertSame("", List.of("txn"), false);
    assertSame("ver(\"a\") < 5\n\n\n\n", List.of("txn"), false);
  }

  @Test
  void errorsIncludeServerMessage() {
    assertThat(kv("", List.of("get", "a", "--rev", "99999")).err())
        .isEqualTo("error: etcdserver: mvcc: required revision is a future revision\n");
  }
}
