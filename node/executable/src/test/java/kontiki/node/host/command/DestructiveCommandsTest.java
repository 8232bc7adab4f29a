package kontiki.node.host.command;

import static kontiki.node.host.command.IsolatedHost.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import org.junit.jupiter.api.Test;

/**
 * Checks that commands delete only what was named. They run in namespaces with an empty /var/lib,
 * so that a fault cannot reach the host's clusters. No cluster is started.
 */
class DestructiveCommandsTest {
  private static final Path ROOT = Path.of(System.getProperty("kontiki.root"));

  /** Command lines, and a part of their output. None changes a file. '~' is a space. */
  private static final String HARMLESS =
      """
      down --name=                                     | a cluster name has
      down --name ~                                    | a cluster name has
      down --name a --name b                           | only once
      down --name a                                    | This deletes data of the cluster a, in
      down --name e --data-dir /var/lib/half           | confirm the prompt
      reset --force --data-dir /var/lib/node           | confirm the prompt
      down a                                           | unexpected argument
      down --name missing                              | this host has the default cluster (stopped), a (stopped), b (stopped).
      down --data-dir=                                 | --data-dir is empty
      down --data-dir ~                                | --data-dir is empty
      down --name a --data-dir=                        | --data-dir is empty
      down --data-dir . --data-dir ../b                | only once
      down --name a --data-dir ../b                    | belongs to the cluster b
      down --name a --data-dir /var/lib/link-to-b      | belongs to the cluster b
      down --name a --data-dir /var/lib/other          | no cluster named a in /var/lib/other
      down --data-dir /var/lib/other                   | not a Kontiki data directory
      down --data-dir ..                               | not a Kontiki data directory
      down --data-dir /var/lib/copy-of-b               | was created as
      down --name b --data-dir /var/lib/copy-of-b      | was created as
      down --name a --keep-data=                       | use true or false
      down --name a --keep-data --keep-data            | only once
      down --name a --grace-period=                    | --grace-period
      down --name a --dry-run                          | Delete /var/lib/kontiki-clusters/a, with all
      down --name a --keep-data --dry-run              | Objects, volumes and images stay
      down --data-dir /var/lib/half --keep-data        | was interrupted
      down --name e --data-dir /var/lib/half --dry-run | Delete /var/lib/half, with all
      down --name a --data-dir /var/lib/half           | no cluster named a in /var/lib/half
      up --name e --data-dir /var/lib/half             | was interrupted:
      reset --yes --data-dir /var/lib/half             | was interrupted:
      reset --data-dir /var/lib/node --dry-run         | Delete /var/lib/node, with all
      down --data-dir /var/lib/node                    | reset' deletes its data
      up --name a --members 3                          | down --cluster-name a' deletes the cluster and all its data
      up --data-dir /var/lib/custom --members 3        | down --cluster-name c --data-dir /var/lib/custom' deletes
      up --data-dir=                                   | --data-dir is empty
      reset --yes --data-dir=                          | --data-dir is empty
      reset --yes --data-dir /var/lib/other            | not a Kontiki data directory
      reset --yes --data-dir /var/lib/copy-of-b        | was created as
      reset --yes --data-dir .                         | down --cluster-name a' deletes
      reset --yes --data-dir . --data-dir ../b         | only once
      reset --data-dir /var/lib/node                   | confirm the prompt
      reset --yes= --data-dir /var/lib/node            | use true or false
      reset --yes --data-dir /var/lib/node --lost=     | --lost is empty
      reset --yes --data-dir /var/lib/node phase ~     | unknown phase
      reset --yes --data-dir /var/lib/node --skip-phases= | --skip-phases
      backup restore /none --data-dir=                 | --data-dir is empty
      backup restore /none --name a                    | there is no file /none
      backup restore /none --name d --data-dir ../b    | belongs to the cluster b
      backup restore /none --data-dir /var/lib/other   | not a Kontiki data directory
      backup restore /none --data-dir /var/lib/imported --passphrase-file /var/lib/other/file | move it away
      backup create /var/lib/other/file --name a       | already exists
      upgrade apply --yes --data-dir=                  | --data-dir is empty
      upgrade apply --yes --data-dir /var/lib/copy-of-b | was created as
      migrate node --data-dir=                         | --data-dir is empty
      migrate --check=                                 | use true or false
      registry remove --name a --proxy --local=        | use true or false
      registry remove --proxy --data-dir=              | --data-dir is empty
      registry remove --proxy --data-dir /var/lib/copy-of-b | was created as
      registry remove --name a --registry-ca=          | error
      registry remove --name a --registry-mirror=      | error
      registry remove --name a --registry-credentials= | error
      registry set --name a --registry-mirror=         | error
      registry --name a set --name b --insecure-registry r.test | only once
      """;

  @Test
  void deletesOnlyTheNamedCluster() throws Exception {
    assertThat(
            IsolatedHost.runMain(
                "mkdir -p /var/lib/kontiki-clusters/a; cd /var/lib/kontiki-clusters/a",
                Commands.class))
        .endsWith("exit 0");
  }

  @Test
  void purgingThePackageKeepsAllData() throws Exception {
    String script =
        """
        cd /var/lib
        mkdir -p kontiki kontiki-clusters/a private/kontiki-etcd
        touch kontiki/file kontiki-clusters/a/file private/kontiki-etcd/file
        sh "$1" remove
        sh "$1" purge
        find . -name file | wc -l
        """;
    assertThat(IsolatedHost.runScript(script, ROOT + "/node/distribution/packaging/debian/postrm"))
        .contains("/var/lib/kontiki is kept", "/var/lib/kontiki-clusters/a is kept")
        .endsWith("\n3\nexit 0");
  }

  @Test
  void messagesThatAdviseDownOrResetSayThatDataIsDeleted() throws IOException {
    Pattern advice = Pattern.compile("[' ](down|reset)( --force)?'|\\.command\\(\"down\"\\)");
    List<String> silent = new ArrayList<>();
    for (String tree : List.of("node", "orchestrator", "pki", "kvstore")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(tree))) {
        for (Path file :
            files.filter(one -> one.toString().matches(".*/src/main/.*[.]java")).toList()) {
          if (!file.endsWith("SystemdUnit.java")) { // a comment in a generated file
            Stream.of(Files.readString(file).split(";\n"))
                .filter(text -> !text.contains("teardownAdvice()"))
                .filter(text -> advice.matcher(text).find() && !text.contains("delete"))
                .forEach(text -> silent.add(file.getFileName() + ": " + text));
          }
        }
      }
    }
    assertThat(silent).as("use ClusterSpec.teardownAdvice").isEmpty();
  }

  /** Runs inside the namespaces, in the data directory of the cluster a. */
  static final class Commands {
    private static final Path LIB = Path.of("/var/lib");

    private Commands() {}

    public static void main(String[] arguments) throws IOException {
      createFiles();
      List<String> faults = new ArrayList<>();
      for (String line : HARMLESS.lines().toList()) {
        Map<Path, String> before = files();
        String output = run(line.substring(0, line.indexOf('|')));
        if (!output.contains(line.substring(line.indexOf('|') + 2)) || !files().equals(before)) {
          faults.add(line + "\n" + output);
        }
      }
      assertThat(faults).isEmpty();

      for (String flags : List.of("--yes", "--keep-data", "--dry-run")) {
        assertThat(run("down --cluster-name typo " + flags)).endsWith("exit 1");
      }

      Map<Path, String> expected = files();
      assertThat(run("down --name b --keep-data"))
          .contains("The cluster is stopped", "up --cluster-name b")
          .doesNotContain("removed");
      assertThat(files()).isEqualTo(expected);
      assertThat(run("down --name b --yes")).contains("The cluster is removed");
      expected.keySet().removeIf(file -> file.startsWith(LIB.resolve("kontiki-clusters/b")));
      assertThat(files()).isEqualTo(expected);

      assertThat(run("down --yes --name e --data-dir /var/lib/half"))
          .contains("The cluster is removed");
      expected.keySet().removeIf(file -> file.startsWith(LIB.resolve("half")));
      assertThat(files()).isEqualTo(expected);
    }

    private static void createFiles() throws IOException {
      NetworkSpec network = NetworkSpec.DEVELOPMENT;
      save("kontiki", network);
      save("kontiki-clusters/a", network.inSlot(new ClusterSlot("a", 1)));
      ClusterSpec b = save("kontiki-clusters/b", network.inSlot(new ClusterSlot("b", 2)));
      save("custom", network.inSlot(new ClusterSlot("c", 3)));
      save(
          "node",
          new NetworkSpec(
              "node",
              "192.0.2.1",
              "192.0.2.1:6443",
              List.of(),
              network.podCidr(),
              network.serviceCidr(),
              network.domain(),
              "",
              ""));
      var half = save("half", network.inSlot(new ClusterSlot("e", 4))).layout();
      Files.move(half.spec(), half.removedSpec());
      Files.writeString(half.adminKubeconfig(), "data");
      b.write(Files.createDirectory(LIB.resolve("copy-of-b")).resolve("cluster.json"));
      Files.createSymbolicLink(LIB.resolve("link-to-b"), b.dataDirectory());
      for (String directory : List.of("other", "imported/pki/apiserver")) {
        Files.writeString(Files.createDirectories(LIB.resolve(directory)).resolve("file"), "data");
      }
    }

    private static ClusterSpec save(String path, NetworkSpec network) throws IOException {
      Path directory = Files.createDirectories(LIB.resolve(path));
      ExternalTrafficSettings traffic = ExternalTrafficSettings.development(network);
      ClusterSpec spec = ClusterSpec.create(directory, 1, 1, ProcessMode.SHARED, network, traffic);
      spec.write(spec.layout().spec());
      return spec;
    }

    private static Map<Path, String> files() throws IOException {
      Map<Path, String> contents = new TreeMap<>();
      try (Stream<Path> files = Files.walk(LIB)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          contents.put(file, Files.readString(file));
        }
      }
      return contents;
    }
  }
}
