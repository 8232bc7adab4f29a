package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs every destroying command of command-effects.txt without a terminal, on clusters that have
 * all that those commands can delete. Each also runs with every argument left out, and with every
 * argument empty, even together with {@code --yes}. Nothing may be lost.
 */
@Tag("long")
class DataLossRuleTest {
  private static final String TABLE = "node/executable/src/test/resources/command-effects.txt";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final String WRITER =
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: %1$s, namespace: shop}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: %2$s, namespace: shop}
      spec:
        nodeSelector: {kubernetes.io/hostname: %3$s}
        terminationGracePeriodSeconds: 0
        volumes: [{name: data, persistentVolumeClaim: {claimName: %1$s}}]
        containers:
        - name: main
          image: kontiki/kubia
          command: [sh, -c, 'echo %1$s >/data/note; echo a-log-line; exec sleep 3600']
          volumeMounts: [{name: data, mountPath: /data}]
      """;

  /** Prints everything that a command could lose, and fails if a part of it is missing. */
  private static final String STATE =
      """
      set -e
      find /var/lib/kontiki -name note -not -path '*/pods/*' | sort | xargs grep -H .
      find /var/lib/backups -path '*/snapshots/*' -type f | sort
      "$0" ctl get configmap kontiki-backups -n kube-system -o 'jsonpath={.data.discarded-volumes}'
      "$0" ctl get configmap precious -n shop -o yaml
      "$0" ctl logs gone -n shop --search | grep a-log-line
      "$0" kv get /registry/core/namespaces/shop --keys-only --rev $1
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;
  private Cluster cluster;

  /** A command, its arguments as groups of words, and its standard input. */
  private record Use(List<String> command, List<List<String>> arguments, String input) {
    static Use parse(String line) {
      String[] halves = line.split(" < ", 2);
      List<List<String>> parts =
          Stream.of(halves[0].split(" \\| ", -1))
              .map(part -> List.of(part.split(" ", -1)))
              .toList();
      String input = halves.length == 1 ? "" : halves[1].replace(';', '\n');
      return new Use(parts.getFirst(), parts.subList(1, parts.size()), input);
    }

    /** Returns the uses in which one argument is wrong. */
    List<Use> mistakes() {
      List<Use> uses = new ArrayList<>();
      for (int i = 0; i < arguments.size(); i++) {
        List<String> argument = arguments.get(i);
        List<String> empty = new ArrayList<>(argument);
        empty.set(
            empty.size() - 1, argument.getLast().startsWith("--") ? argument.getLast() + "=" : "");
        uses.add(replace(i, List.of()));
        uses.add(replace(i, empty));
        uses.add(replace(i, LocalCommands.concat(empty, "--yes")));
      }
      return uses;
    }

    private Use replace(int index, List<String> words) {
      List<List<String>> changed = new ArrayList<>(arguments);
      changed.set(index, words);
      return new Use(command, changed, input);
    }

    Result runOn(Host target) {
      List<String> words = new ArrayList<>(List.of(target.launcher()));
      words.addAll(command);
      arguments.forEach(words::addAll);
      return target.run(TIMEOUT, input, words);
    }
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void nothingIsLostWithoutConfirmation() throws IOException {
    host = testbed.addHost("alpha");
    cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--nodes=2");
    String backup = createData();
    String oldRevision = revision();
    cluster.kubectl("create configmap precious -n shop --from-literal key=value").succeeds();
    String revision = revision();
    String before = state(oldRevision);
    assertThat(before).contains("note:live", "note:deleted", "key: value");

    testbed.step("only a host of init can be reset");
    Host node = testbed.addHost("beta");
    var joinable = new Cluster(node);
    joinable.init().succeeds();

    for (String line : Files.readAllLines(LocalCommands.ROOT.resolve(TABLE))) {
      if (line.startsWith("destroys ")) {
        testbed.step(line);
        String text = line.replace("$BACKUP", backup).replace("$REVISION", revision);
        Use use = Use.parse(text.substring("destroys ".length()));
        Host target = line.startsWith("destroys reset") ? node : host;
        use.runOn(target).fails("(?s)This deletes data of .*Last backup: .*use --yes");
        List<Result> results = use.mistakes().stream().map(wrong -> wrong.runOn(target)).toList();
        assertThat(state(oldRevision)).as("the data after %s", results).isEqualTo(before);
        joinable.kubectl("get node beta").succeeds();
      }
    }

    testbed.step("on a terminal, down lists the loss, and only a yes deletes the cluster");
    answerDown("n").fails("(?s)PVC shop/live on kn1 +5 B.*Last backup: \\S+ ago");
    assertThat(state(oldRevision)).isEqualTo(before);
    host.kontiki("down --keep-data --grace-period 0").succeeds();
    answerDown("y").succeeds("volume pvc-\\S+ on kn1 +5 B", "Last backup: \\S+ ago", "is removed");
    cluster.assertClean(host);
    joinable.reset(node);
  }

  /** Returns the ID of the newest backup, which has the last copy of a deleted PVC. */
  private String createData() {
    host.shell("mkdir /var/lib/backups; echo a-passphrase >/var/lib/phrase").succeeds();
    host.kontiki(
            "backup configure /var/lib/backups --schedule off --passphrase-file /var/lib/phrase")
        .succeeds();
    cluster.kubectl("create namespace shop").succeeds();
    Poll.within(60, () -> cluster.apply(WRITER.formatted("live", "stays", "kn1")));
    cluster.apply(WRITER.formatted("deleted", "gone", "kn2"));
    for (String pod : List.of("stays", "gone")) {
      Poll.within(120, () -> cluster.kubectl("logs -n shop " + pod).succeeds("a-log-line"));
    }
    host.kontiki("backup create").succeeds();
    cluster.kubectl("delete -n shop pod/gone pvc/deleted").succeeds();
    Poll.within(120, () -> host.kontiki("ctl claims --deleted -n shop").succeeds("deleted +pvc-"));
    Poll.within(
        120, () -> assertThat(cluster.kubectl("get pv").output()).doesNotContain("shop/deleted"));
    host.kontiki("backup create").succeeds();
    return host.shell(
            host.launcher() + " backup ls | grep -oE '^[0-9]{8}-[0-9]{6}' | sort | tail -n 1")
        .output();
  }

  private String revision() {
    return host.shell(host.launcher() + " kv get none -w json | grep -oP 'revision\":\\K\\d+'")
        .output();
  }

  private String state(String revision) {
    return host.run("sh", "-c", STATE, host.launcher(), revision).output();
  }

  private Result answerDown(String reply) {
    String down = host.launcher() + " down --grace-period 0";
    return host.run(TIMEOUT, reply + "\n", List.of("script", "-qec", down, "/dev/null"));
  }
}
