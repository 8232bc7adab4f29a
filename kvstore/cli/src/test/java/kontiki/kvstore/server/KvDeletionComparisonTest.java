package kontiki.kvstore.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import kontiki.kvstore.api.backup.Backup;
import kontiki.kvstore.cli.EtcdProcess;
import kontiki.kvstore.cli.KvCommand;
import kontiki.pki.ca.CertificateSet;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Runs commands that delete or overwrite with empty, blank, repeated and conflicting arguments:
 * etcdctl against etcd, and kv against Kontiki. Afterwards Kontiki must have the same data as etcd,
 * or all that it had before.
 *
 * <p>In the tables, '|' separates the arguments, and ';' ends a line of standard input after '<'.
 */
class KvDeletionComparisonTest {
  @TempDir static Path directory;
  @AutoClose private static EtcdProcess etcd;
  @AutoClose private static TestCluster cluster;
  private static Client theirs;
  private static Client ours;

  /** Runs kv against one server, and returns its standard output. */
  private record Client(List<String> flags) {
    String run(String line) {
      List<String> arguments = new ArrayList<>(flags);
      arguments.addAll(List.of("--command-timeout=1m", "--dial-timeout=1m"));
      arguments.addAll(arguments(line));
      String[] words = arguments.toArray(String[]::new);
      var out = new ByteArrayOutputStream();
      var in = new ByteArrayInputStream(input(line).getBytes(UTF_8));
      var command = new CommandLine(new KvCommand(in, out).spec(words));
      if (arguments.contains("restore")) {
        command.getSubcommands().get("snapshot").addSubcommand(new RestoreCommand());
      }
      var _ = command.setErr(new PrintWriter(Writer.nullWriter())).execute(words);
      return out.toString(UTF_8);
    }
  }

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    assumeTrue(EtcdProcess.isInstalled(), "etcd and etcdctl are not installed");
    etcd = EtcdProcess.start(Files.createDirectory(directory.resolve("etcd")));
    cluster = new TestCluster(Files.createDirectory(directory.resolve("kontiki")), 1);
    cluster.startAll();
    theirs = new Client(etcd.flags());
    ours =
        new Client(
            List.of(
                "--endpoints=" + cluster.endpoint(1),
                "--cacert=" + cluster.pki().caCertificate(CertificateSet.STORE_CLIENT),
                "--cert=" + cluster.pki().certificate(CertificateSet.STORE_CLIENT, "kv"),
                "--key=" + cluster.pki().key(CertificateSet.STORE_CLIENT, "kv")));
  }

  private static List<String> arguments(String line) {
    return List.of(line.split("<", 2)[0].split("\\|", -1));
  }

  private static String input(String line) {
    return line.contains("<") ? line.split("<", 2)[1].replace(';', '\n') : "";
  }

  private static void compare(String table, Consumer<Client> reset, Function<Client, String> state)
      throws IOException {
    Stream.of(ours, theirs).forEach(reset);
    String before = state.apply(ours);
    assertThat(before).isNotBlank().isEqualTo(state.apply(theirs));
    SoftAssertions softly = new SoftAssertions();
    for (String line : table.lines().toList()) {
      var _ = ours.run(line);
      String after = state.apply(ours);
      if (!after.equals(before)) {
        var _ = etcd.etcdctl(input(line), arguments(line));
        softly.assertThat(after).as(line).isEqualTo(state.apply(theirs));
        Stream.of(ours, theirs).forEach(reset);
      }
    }
    softly.assertAll();
  }

  @Test
  void wordsAreReadAsEtcdctlReadsThem() throws IOException {
    compareKeys(
        """
        del|a|--prefix=
        del|-1|b
        del|@FILE
        put|a
        put|a|@@v
        txn<;del "a b;;;
        txn<;del @FILE;;;
        txn<;put a;;;
        txn<;del a;;\s
        """);
  }

  @Test
  @Tag("long")
  void keys() throws IOException {
    compareKeys(
        """
        del
        del|
        del|\s
        del||
        del|a|
        del|a|\s
        del||b
        del| |b
        del|b|a
        del|a|a
        del|a|b|c
        del||--prefix
        del| |--prefix
        del|--prefix
        del||--from-key
        del| |--from-key
        del|a|--prefix|--from-key
        del|a|b|--prefix
        del|a||--prefix
        del||a|--prefix
        del|a||--from-key
        del|a|--prefix|--prefix
        del|a|--prefix=false
        del|a|--prefix|false
        del|a|--prefix|--prefix=false
        del|a|--prefx
        del|--prefx|b
        del|-x|b
        del|-|b
        del|a|--range
        del|a|--prefix|--endpoints=
        del|a|--prefix|--endpoints=,
        del|a|--prefix|-w|
        del|a|--prefix|-w|table
        put|a<new
        put|a|
        put||v
        put|a|b|c
        put|a|@FILE
        put|a|${sys:user.name}
        put|a|v|--lease=
        put|a|v|--ignore-value
        txn<;del "";;;
        txn<;del "" --prefix;;;
        txn<;del --prefix;;;
        txn<;del a --prefix --from-key;;;
        txn<;del a b c;;;
        txn<;del 'a b;;;
        txn<;del "a"z;;;
        txn<;del a\\ z;;;
        txn<;del -1 b;;;
        txn<;put a "v;;;
        txn<;put a @FILE;;;
        txn<;del a;del a;;;
        txn<;del a;put a v;;;
        txn<;del a;
        txn<;del a;;
        txn<del a;;;
        txn< ;del a;;;
        txn<value("") = "";;del a;;
        txn<value("a") = ;del a;;;
        txn<value("b") != "";del a;;;
        txn<mod("a") > "";del a;;;
        txn|a<;del a;;;
        make-mirror
        make-mirror|
        make-mirror|\s
        make-mirror|127.0.0.1:1|127.0.0.1:1
        make-mirror|127.0.0.1:1|--dest-prefix=x|--no-dest-prefix
        check|perf|--prefix=
        check|datascale|--prefix=a
        bench|put|--prefix=|--yes
        bench|put|--prefix=a
        """);
  }

  private static void compareKeys(String table) throws IOException {
    Path words = Files.writeString(directory.resolve("words"), "a z");
    compare(
        table.replace("FILE", words.toString()),
        client -> {
          var _ = client.run("del|--all|--yes");
          var _ = client.run("txn<;put a 1;put ab 2;put b 3;put \" \" 4;put 0 5;;;");
        },
        client -> client.run("get||--prefix"));
  }

  @Test
  void explicitArgumentsStillWork() {
    var _ = ours.run("put|--|-1|");
    assertThat(ours.run("get|--|-1")).isEqualTo("-1\n\n");
    assertThat(ours.run("del|--|-1")).isEqualTo("1\n");
  }

  @Test
  void onlyAllWithYesDeletesEveryKey() {
    var _ = ours.run("put|kept|1");
    for (String line :
        List.of(
            "del||--prefix|--yes",
            "del||--from-key|--yes",
            "del|--all",
            "del|--all|--yes|k",
            "del|--all|--yes|--prefix",
            "txn|--yes<;del \"\" --prefix;;;",
            "txn|--yes<;del k --all;;;")) {
      assertThat(ours.run(line)).as(line).isEmpty();
      assertThat(ours.run("get|kept")).as(line).isEqualTo("kept\n1\n");
    }
    assertThat(ours.run("del|--all|--yes")).matches("[1-9]\\d*\n");
    assertThat(ours.run("get||--prefix")).isEmpty();
  }

  @Test
  void backupDeletesOnlyItsOwnFiles() throws IOException {
    Path shared = directory.resolve("shared");
    List<Path> files = new ArrayList<>();
    for (String name : List.of("unfinished-novel", "202401-photos", "unfinished")) {
      files.add(Files.createFile(Files.createDirectories(shared.resolve(name)).resolve("mine")));
    }
    String backup = "backup|--once|--keep=1|--dir=" + shared;
    var _ = ours.run(backup);
    assertThat(files).allMatch(Files::exists);
    Files.move(files.removeLast().getParent(), shared.resolve("other"));
    var _ = ours.run(backup);
    assertThat(new Backup(shared).chains()).hasSize(1);
    assertThat(files).allMatch(Files::exists);
  }

  @Test
  void snapshotsNeverReplaceADirectory() throws IOException {
    Path full = Files.createDirectory(directory.resolve("full"));
    Path file = Files.writeString(full.resolve("file"), "mine");
    for (String target : List.of("", "/.", "/new/..", "/file/x")) {
      var _ = ours.run("snapshot|save|" + full + target);
      var _ = ours.run("snapshot|restore|" + file + "|--data-dir=" + full + target);
      assertThat(file).as(target).hasContent("mine");
    }
    var _ = ours.run("snapshot|save|" + file + "|" + file);
    assertThat(file).hasContent("mine");
  }

  @Test
  @Tag("long")
  void leasesHistoryAndMembers() throws IOException {
    compare(
        """
        lease|revoke
        lease|revoke|
        lease|revoke|\s
        lease|revoke|0
        lease|revoke|1|2
        compaction
        compaction|
        compaction|\s
        compaction|0
        compaction|-1
        compaction|2|3
        compaction|99999
        member|remove
        member|remove|
        member|remove|\s
        member|remove|0
        member|update||--peer-urls=https://127.0.0.1:1
        defrag|
        defrag|--data-dir=
        """,
        client -> {
          String lease = client.run("lease|grant|3600").split(" ", -1)[1];
          var _ = client.run("put|leased|v|--lease=" + lease);
        },
        client ->
            client.run("get|leased")
                + client.run("get|none|--rev=1|-w|json").isEmpty()
                + client.run("member|list").lines().count());
  }

  @Test
  @Tag("long")
  void usersAndRoles() throws IOException {
    compare(
        """
        user|delete
        user|delete|
        user|delete|\s
        user|delete|ann|ann
        user|delete|ann:pw
        user|revoke-role|ann
        user|revoke-role|ann|
        user|revoke-role||r
        user|revoke-role|ann|r|r
        user|add|ann|--no-password
        role|delete
        role|delete|
        role|delete|\s
        role|delete|r|r
        role|add|r
        role|revoke-permission|r
        role|revoke-permission|r|
        role|revoke-permission|r||--prefix
        role|revoke-permission|r|a|
        role|revoke-permission|r|a|--prefix|--from-key
        role|revoke-permission|r|a|b|c
        role|grant-permission|r||a
        """,
        client ->
            Stream.of(
                    "user|add|ann|--no-password",
                    "role|delete|r",
                    "role|add|r",
                    "role|grant-permission|r|read|a",
                    "role|grant-permission|r|write|a|--prefix",
                    "user|grant-role|ann|r")
                .forEach(client::run),
        client -> client.run("user|get|ann") + client.run("role|get|r"));
  }
}
