package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.JoinCommand;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clusters are restored on hosts that still have them, with the steps of the manual. */
@Tag("cluster")
class InPlaceRestoreTest {
  private static final String PHRASE = " --passphrase-file /var/lib/phrase";
  private static final List<String> DATABASES = List.of("db-0", "db-1");

  /** A pod on the node %2$s, with a PVC of the same name at /data. */
  private static final String NOTES =
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: %1$s}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: %1$s}
      spec:
        terminationGracePeriodSeconds: 1
        nodeSelector: {kubernetes.io/hostname: %2$s}
        volumes: [{name: data, persistentVolumeClaim: {claimName: %1$s}}]
        containers: [{name: main, image: kontiki/kubia, volumeMounts: [{name: data, mountPath: /data}]}]
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Cluster cluster;
  private String destination;

  @Test
  @Tag("long")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void rowsWrittenAfterTheBackupSurviveALostQuorum() throws IOException {
    Host alpha = testbed.addHost("alpha");
    Host beta = testbed.addHost("beta");
    Host gamma = testbed.addHost("gamma");
    startDatabases(alpha, beta, gamma);
    createNotes("deleted", "beta", "old");
    backUp(alpha, beta, gamma);

    testbed.step("rows are written, PVCs are created and deleted, and the key is rotated");
    DATABASES.forEach(pod -> sql(pod, "insert into orders values ('after')"));
    write("deleted", "new");
    deleteNotes("deleted");
    createNotes("late", "gamma", "new");
    alpha.kontiki("secrets rotate").succeeds("encrypted with key2");

    testbed.step("alpha is lost, and the quorum with it when gamma goes down");
    String restore = "backup restore " + destination + PHRASE;
    alpha.powerOff();
    beta.kontiki(restore + " --yes")
        .fails("the control plane at " + gamma.address() + " is running");
    gamma.powerOff();
    cluster.useControlPlane(beta);
    cluster.kubectl("create configmap lost --request-timeout=5s").fails(".");

    testbed.step("the cluster is restored on beta");
    beta.kontiki(restore).fails("confirm the prompt, or use --yes");
    beta.kontiki(restore + " --yes")
        .succeeds(
            "Keeps its current data: default/data-db-.",
            "restored default/deleted as it was when it was deleted",
            "stays on node gamma as PV .*: default/late",
            "Node gamma does not respond");

    testbed.step("gamma cannot start its old member, and rejoins with its volumes");
    gamma.powerOn();
    gamma.kontiki("up --yes").fails("the cluster was restored at " + beta.address());
    gamma.kontiki("backup restore --node beta --yes").fails("this host is node gamma");
    gamma.kontiki("backup restore --node gamma --yes").succeeds("Node gamma is restored");
    for (String pod : DATABASES) {
      within(240, () -> assertThat(sql(pod, "table orders").lines()).contains("before", "after"));
    }
    awaitNote("deleted", "new");
    cluster.apply(NOTES.formatted("late", "gamma"));
    awaitNote("late", "new");
    gamma.kubectl("create secret generic shared --from-literal=a=b").succeeds();
    gamma.kontiki("secrets status").succeeds("^key1: ");
    assertThat(gamma.read(Host.DATA_DIR + "/pki/encryption.yaml"))
        .isEqualTo(beta.read(Host.DATA_DIR + "/pki/encryption.yaml"));

    testbed.step("alpha was only down, and gives the cluster its third member back");
    alpha.powerOn();
    alpha.kontiki("backup restore --node alpha --yes").succeeds("Node alpha is restored");
    cluster.awaitThreeMembers();
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void aSingleHostKeepsItsNewerDataAndCanUndoTheRestore() throws IOException {
    Host host = testbed.addHost("alpha");
    testbed.step("a disk that is too small is refused, and stays empty");
    host.write("/var/lib/released", "released\n");
    String restoreReleased =
        "backup restore --yes --passphrase-file /var/lib/released "
            + LocalCommands.ROOT.resolve("tests/released/1.0.0/cluster.backup");
    host.shell("mkdir /var/lib/small; mount -t tmpfs -o size=64m small /var/lib/small").succeeds();
    host.kontiki(restoreReleased + " --data-dir /var/lib/small").fails("datastore needs .* free");
    assertThat(host.run("ls", "-A", "/var/lib/small").output()).isEmpty();

    cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--nodes=1");
    createNotes("intact", "kn1", "old");
    createNotes("lost", "kn1", "old");
    backUp(host);
    write("intact", "new");
    cluster.kubectl("create secret generic newer --from-literal=a=b").succeeds();
    String volumes = Host.DATA_DIR + "/nodes/kn1/volumes/";
    String lost = cluster.kubectl("get pvc lost -o jsonpath={.spec.volumeName}").output();
    host.run("mv", volumes + lost, volumes + "pvc-0123abcd").succeeds();

    testbed.step("a restore that cannot be done changes nothing");
    String restore = "backup restore --yes " + destination + PHRASE;
    host.kontiki(restore + " --apiserver-advertise-address 127.0.0.1")
        .fails("no address to change");
    host.kontiki(restore + " --node kn1").fails("omit --node");
    host.kontiki(restoreReleased).fails("is a backup of another cluster");
    cluster.kubectl("get secret newer").succeeds();

    testbed.step("a restore is killed while the host has no datastore, and resumes");
    host.shell(
            """
            %s %s >/var/lib/killed.log 2>&1 &
            until [ -e %s/restore-unfinished ]; do kill -0 $! || exit 1; sleep 0.05; done
            kill -KILL $!
            """
                .formatted(host.launcher(), restore, Host.DATA_DIR))
        .succeeds();
    host.kontiki("up --yes").fails("was interrupted, so its data is incomplete");
    host.kontiki(restore)
        .succeeds(
            "Keeps its current data: default/intact",
            "Is missing, and comes from the backup: default/lost",
            "as a Released PV: pvc-0123abcd");
    cluster.kubectl("get secret newer").fails("NotFound");
    awaitNote("intact", "new");
    awaitNote("lost", "old");

    testbed.step("the volume without a PVC is given to a new one");
    cluster
        .kubectl(
            "patch pv pvc-0123abcd -p",
            "{\"spec\":{\"claimRef\":{\"namespace\":\"default\",\"name\":\"found\",\"uid\":null}}}")
        .succeeds();
    cluster.apply(NOTES.formatted("found", "kn1"));
    awaitNote("found", "old");

    testbed.step("the restore is undone");
    String replaced = host.shell("ls -d " + Host.DATA_DIR + "/backups/replaced/*").output();
    host.kontiki("backup ls").succeeds(replaced);
    host.kontiki("backup restore --yes " + replaced).succeeds("PV pvc-0123abcd .*: default/found");
    cluster.kubectl("get secret newer").succeeds();

    testbed.step("after a power cut, the host's own datastore is restored with its last write");
    cluster.kubectl("create secret generic last --from-literal=a=b").succeeds();
    host.kontiki("backup restore --yes " + Host.DATA_DIR).fails("down --keep-data");
    host.powerOff();
    host.powerOn();
    host.kontiki("backup restore --yes " + Host.DATA_DIR).succeeds();
    cluster.kubectl("get secret last").succeeds();
    awaitNote("intact", "new");
  }

  @Test
  @Tag("long")
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aWorkerGetsOnlyTheVolumesThatItLacks() throws IOException {
    Host alpha = testbed.addHost("alpha");
    Host beta = testbed.addHost("beta");
    cluster = new Cluster(alpha, beta);
    cluster.init();
    cluster.join(beta, cluster.workerJoinCommand());
    createNotes("intact", "beta", "old");
    createNotes("lost", "beta", "old");
    backUp(alpha, beta);

    testbed.step("the worker has lost one volume, and is restored in place");
    write("intact", "new");
    String lost = cluster.kubectl("get pvc lost -o jsonpath={.spec.volumeName}").output();
    String directory = Host.DATA_DIR + "/nodes/beta/volumes/" + lost;
    beta.run("rm", "-r", directory).succeeds();
    String restore = "backup restore --yes " + destination + PHRASE;
    beta.kontiki(restore).fails("this host is a worker");
    beta.kontiki(restore + " --node beta").succeeds("Node beta is restored");
    assertThat(beta.read(directory + "/note")).contains("old");
    awaitNote("intact", "new");

    testbed.step("the worker's host is lost, and an empty one takes its place");
    beta = testbed.replaceHost(beta);
    beta.write("/var/lib/phrase", "a-passphrase\n");
    beta.kontiki(restore + " --node beta").succeeds("This host is node beta");
    awaitNote("intact", "old");
  }

  private void startDatabases(Host alpha, Host beta, Host gamma) throws IOException {
    testbed.step("three control planes start, with PostgreSQL on beta and gamma");
    String image = testbed.directory().resolve("postgres.tar").toString();
    LocalCommands.run(
            LocalCommands.ROOT + "/tests/tools/installing/image",
            "docker.io/local/postgres:latest",
            image,
            "postgresql-15")
        .succeeds();
    cluster = new Cluster(alpha, beta, gamma);
    cluster.init();
    JoinCommand join = cluster.controlPlaneJoinCommand();
    for (Host host : List.of(beta, gamma)) {
      cluster.join(host, join);
      host.kontiki("image load", image).succeeds();
      cluster.kubectl("label node " + host.name() + " db=here").succeeds();
    }
    cluster.awaitThreeMembers();
    String postgres = Files.readString(LocalCommands.resource("backup/postgres.yaml"));
    cluster.apply(
        postgres.replace("  containers:", "  nodeSelector: {db: here}\n      containers:"));
    cluster.kubectl("rollout status --timeout=280s statefulset/db").succeeds();
    assertThat(cluster.pods("app=db"))
        .extracting(pod -> pod.getSpec().getNodeName())
        .containsExactlyInAnyOrder("beta", "gamma");
    DATABASES.forEach(pod -> sql(pod, "create table orders as select 'before' as placed"));
  }

  /** The first host takes the backup. */
  private void backUp(Host... hosts) throws IOException {
    testbed.step("a full backup is taken");
    destination = Files.createDirectory(testbed.directory().resolve("backups")).toString();
    List.of(hosts).forEach(host -> host.write("/var/lib/phrase", "a-passphrase\n"));
    hosts[0].kontiki("backup configure --schedule off " + destination + PHRASE).succeeds();
    hosts[0].kontiki("backup create").succeeds();
  }

  private void createNotes(String name, String node, String text) {
    within(30, () -> cluster.apply(NOTES.formatted(name, node)));
    within(120, () -> write(name, text));
  }

  private void deleteNotes(String name) {
    String volume = cluster.kubectl("get pvc " + name + " -o jsonpath={.spec.volumeName}").output();
    cluster.kubectl("delete pod,pvc " + name).succeeds();
    within(60, () -> cluster.kubectl("get pv " + volume).fails("NotFound"));
  }

  private void write(String pod, String text) {
    cluster.kubectl("exec " + pod + " -- sh -c", "echo " + text + " >/data/note").succeeds();
  }

  private void awaitNote(String pod, String text) {
    within(
        180,
        () -> cluster.kubectl("exec " + pod + " -- cat /data/note").succeeds("^" + text + "$"));
  }

  private String sql(String pod, String query) {
    return cluster.kubectl("exec " + pod + " -- psql -Atc", query).output();
  }
}
