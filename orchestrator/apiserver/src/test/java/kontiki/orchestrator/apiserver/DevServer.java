package kontiki.orchestrator.apiserver;

import java.nio.file.Path;
import kontiki.orchestrator.apiserver.storage.EtcdStorage;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/**
 * Runs an API server on a real etcd for manual testing. The argument is a directory for its files.
 */
final class DevServer {
  private DevServer() {}

  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    PkiDirectory pki = EtcdProcess.createPki(directory);
    try (EtcdProcess etcd =
        EtcdProcess.start(EtcdProcess.installed().orElseThrow(), directory.resolve("etcd"), pki)) {
      EtcdStorage storage = etcd.connect(pki);
      try (TestApiServer server = TestApiServer.start(directory, pki, storage)) {
        System.out.println(server.kubeconfig(CertificateSet.API_SERVER, "admin"));
        System.out.println(server.kubeconfig(CertificateSet.API_SERVER_NODE, "kn1-client"));
        System.out.println(etcd.endpoints());
        while (System.in.read() >= 0) {
          continue;
        }
      }
    }
  }
}
