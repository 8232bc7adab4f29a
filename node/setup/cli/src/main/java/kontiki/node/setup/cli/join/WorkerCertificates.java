package kontiki.node.setup.cli.join;

import java.io.IOException;
import java.nio.file.Path;
import kontiki.base.cli.Step;
import kontiki.node.setup.bootstrap.join.DiscoveredCluster;
import kontiki.node.setup.bootstrap.join.JoinCertificateRequester;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeadmConfigMap;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProgressMarker;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.KeyPin;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;

/**
 * The steps that get a worker its certificates.
 *
 * @param bootstrap a kubeconfig with the bootstrap token
 */
record WorkerCertificates(
    ClusterSpec cluster, DiscoveredCluster target, KubeConfig bootstrap, StepPrinter printer) {
  Step request() {
    return new Step(
        "request-certificates",
        "Create this node's CSRs, and save the certificates in %s."
            .formatted(cluster.layout().pki()),
        this::requestAll);
  }

  /** Throws if the host has joined another cluster. */
  Step replace() throws IOException {
    Path trusted =
        PkiDirectory.open(cluster.layout().pki()).caCertificate(CertificateSet.API_SERVER);
    if (Pem.certificates(trusted).stream().map(KeyPin::of).noneMatch(target.pins()::contains)) {
      throw new IOException(
          "the cluster at "
              + bootstrap.server().getAuthority()
              + " has another CA than the one that this host joined, which it must leave first: "
              + cluster.teardownAdvice());
    }
    return request().andThen(() -> printer.step("replaced this node's certificates"));
  }

  /**
   * Requests the node's client certificate with the bootstrap token, then its other certificates
   * with the client certificate.
   */
  private void requestAll() throws IOException, InterruptedException {
    NetworkSpec network = cluster.network();
    PkiDirectory pki = PkiDirectory.empty(cluster.layout().pki());
    var requester = new JoinCertificateRequester(pki, network.node(), printer::step);
    KubeadmConfigMap settings;
    try (ApiClient api = ApiClient.connect(bootstrap)) {
      settings = KubeadmConfigMap.read(api);
      pki.trust(CertificateSet.API_SERVER, target.caPem());
      pki.trust(CertificateSet.API_SERVER_NODE, settings.kubeletClientCa());
      requester.requestClientCertificate(api);
    }
    new KubeconfigGenerator(pki, network).write(cluster);
    try (ApiClient api = ApiClient.connect(KubeconfigGenerator.hostKubeconfig(cluster))) {
      requester.requestServingCertificate(api, network.addresses());
      if (!settings.nodeCa().isEmpty()) {
        pki.trust(CertificateSet.NODE, settings.nodeCa());
        requester.requestNodeToNodeCertificate(api, network.addresses());
      }
    }
    ProgressMarker.JOIN.clear(cluster.layout());
    printer.step("certificates are in " + pki.root());
  }
}
