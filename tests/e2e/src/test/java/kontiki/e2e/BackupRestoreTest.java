package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Three control planes rotate their encryption key, and two of them are removed. The last one is
 * backed up, wiped and restored, while a worker keeps running.
 */
@Tag("cluster")
class BackupRestoreTest {
  private static final String FILES = "/var/lib/files";
  private static final String BACKUP = FILES + "/backup";
  private static final String PASSPHRASE = " --passphrase-file " + FILES + "/passphrase";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private HighAvailabilityCluster hosts;
  private Cluster cluster;

  @Test
  @Timeout(value = 25, unit = TimeUnit.MINUTES)
  void theLastControlPlaneIsRestoredAndItsWorkerReconnects() {
    hosts = new HighAvailabilityCluster(testbed);
    cluster = hosts.cluster;
    hosts.start();
    cluster.useControlPlane(hosts.beta);
    hosts.createLedger(hosts.delta);
    rotateEncryptionKey();
    removeAlphaAndGamma();
    hosts.awaitStarts("ledger-0", 1);
    createBackup(hosts.beta);
    long lastRevision = writeAfterTheBackup();

    testbed.step("reset removes the cluster, and the disk is wiped except for the backup");
    cluster.reset(hosts.beta).succeeds("The cluster is removed");
    String files = hosts.beta.shell("tar -C " + FILES + " -c . | base64").output();
    Host restored = testbed.replaceHost(hosts.beta);
    cluster.recordCleanState(restored);
    cluster.useControlPlane(restored);
    restored.write("/var/lib/files.base64", files);
    restored
        .shell("mkdir %1$s; base64 -d %1$s.base64 | tar -C %1$s -x".formatted(FILES))
        .succeeds();
    restore(restored);
    cluster.kubectl("get configmaps -o name").lacks("/later-");
    assertThat(revision())
        .as("the revision, which must not go back, or running clients would miss changes")
        .isGreaterThan(lastRevision);

    // The backup lists the worker as Ready, so only a new pod proves that it has reconnected.
    testbed.step("the worker reconnects by itself, with its pod");
    hosts.awaitStarts("ledger-0", 1);
    cluster.kubectl("delete pod ledger-0 --timeout=180s").succeeds();
    hosts.awaitStarts("ledger-0", 2);

    testbed.step("reset leaves nothing on the hosts");
    cluster.reset(hosts.delta);
    cluster.reset(restored);
  }

  private void rotateEncryptionKey() {
    testbed.step("Secrets are encrypted at rest, and the key is rotated");
    cluster.kubectl("create secret generic hidden --from-literal=a=hunter2").succeeds();
    hosts.alpha.kontiki("secrets status").succeeds("^key1: ");
    hosts.gamma.kontiki("secrets rotate").succeeds("encrypted with key2");
    hosts.beta.kontiki("secrets status").succeeds("^key2: ");
    assertSecretIsReadable(hosts.alpha);
  }

  private static void assertSecretIsReadable(Host host) {
    host.kubectl("get secret hidden -o", "go-template={{.data.a | base64decode}}")
        .succeeds("^hunter2$");
  }

  private void removeAlphaAndGamma() {
    Host beta = hosts.beta;
    testbed.step("a lost control plane is removed from another host");
    beta.kontiki("reset --lost alpha").fails("is still running: run");
    hosts.gamma.powerOff();
    beta.kontiki("reset --lost gamma --dry-run").succeeds("delete-node +Delete the Node gamma");
    beta.kontiki("init phase upload-certs --dry-run").succeeds("^Nothing was changed");
    beta.kontiki("reset --lost gamma").succeeds("Removed gamma from the cluster");
    beta.kontiki("status").succeeds("Datastore: 2 members.*It tolerates no member failure");
    cluster.kubectl("get node gamma").fails("NotFound");

    testbed.step("a running control plane removes itself, and the last one keeps running");
    cluster.reset(hosts.alpha).succeeds("keeps running on its other control planes");
    beta.kontiki("status").succeeds("Datastore: 1 member");
    cluster.kubectl("get node alpha").fails("NotFound");
  }

  private void createBackup(Host host) {
    testbed.step("a certificate is revoked, and backup create saves the cluster");
    host.run("mkdir", FILES).succeeds();
    host.write(FILES + "/passphrase", "correct horse battery staple\n");
    host.kontiki("pki issue apiserver eve --out " + FILES).succeeds();
    listPodsAsEve(host).succeeds("eve");
    host.kontiki("pki revoke apiserver/eve").succeeds();
    cluster.kubectl("create configmap precious --from-literal=a=b").succeeds();
    host.kontiki("backup create " + BACKUP + PASSPHRASE).succeeds("is saved in");
    host.run("grep", "-ac", "precious", BACKUP).fails("^0$");
    host.kontiki("backup restore " + BACKUP + PASSPHRASE).fails("confirm the prompt, or use --yes");

    host.shell("mkdir /run/small; mount -t tmpfs -o size=16k small /run/small").succeeds();
    host.kontiki("backup create /run/small/backup" + PASSPHRASE)
        .fails("cannot be written to .*No space left on device; the partial file was removed");
    assertThat(host.run("ls", "-A", "/run/small").output()).isEmpty();
    host.shell("umount /run/small; rmdir /run/small").succeeds();
  }

  /** Makes more changes than a cluster makes while it starts, and returns the last revision. */
  private long writeAfterTheBackup() {
    String configMap = "{apiVersion: v1, kind: ConfigMap, metadata: {generateName: later-}}\n---\n";
    cluster
        .namespace("default")
        .kubectlWithInput("---\n" + configMap.repeat(300), "create --validate=false -f -")
        .succeeds();
    return revision();
  }

  private long revision() {
    return Long.parseLong(
        cluster.kubectl("get --raw /api/v1/namespaces").extract("\"resourceVersion\":\"(\\d+)"));
  }

  private void restore(Host host) {
    testbed.step("backup restore rejects a truncated file and a wrong passphrase, then restores");
    host.shell("head -c -1000 " + BACKUP + " >/var/lib/truncated").succeeds();
    host.write("/var/lib/wrong", "another phrase\n");
    host.kontiki("backup restore /var/lib/truncated" + PASSPHRASE).fails("damaged or truncated");
    host.kontiki("backup restore " + BACKUP + " --passphrase-file /var/lib/wrong")
        .fails("the passphrase is wrong");
    host.kontiki("backup restore --yes " + BACKUP + PASSPHRASE).succeeds();
    assertThat(cluster.get(ConfigMap.class, "precious").getData()).containsEntry("a", "b");
    cluster.kubectl("get nodes").succeeds(host.name() + " +Ready");

    testbed.step("the Secret is encrypted and readable, and the certificate stays revoked");
    within(60, () -> host.kontiki("secrets status").succeeds("^key2: "));
    assertSecretIsReadable(host);
    // Which error curl reports depends on when the connection closes. The log has the reason.
    listPodsAsEve(host).fails("^curl: \\((16|35|52|55|56)\\)");
    within(
        10, () -> host.run("grep", "-rh", "CN=eve was revoked", Host.DATA_DIR + "/log").succeeds());
  }

  private static Result listPodsAsEve(Host host) {
    return host.shell(
        "curl -sS -m 10 --cacert %s/pki/apiserver/ca.crt --cert %2$s/eve.crt --key %2$s/eve.key https://%3$s:6443/api/v1/pods"
            .formatted(Host.DATA_DIR, FILES, host.address()));
  }
}
