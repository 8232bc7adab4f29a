package kontiki.orchestrator.controllers;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.controllers.autoscaling.AutoscalerOptions;
import kontiki.orchestrator.controllers.certificates.SigningOptions;
import kontiki.orchestrator.controllers.loadbalancer.AddressPool;
import kontiki.orchestrator.controllers.nodeipam.PodRanges;
import kontiki.orchestrator.controllers.nodelifecycle.EvictionOptions;
import kontiki.orchestrator.controllers.serviceaccount.RootCertificates;
import kontiki.orchestrator.controllers.serviceaccount.TokenSigner;

/**
 * The configuration of the controller manager.
 *
 * @param rootCa the CA bundle that pods use to verify the API server
 * @param tokens signs the tokens in service account token Secrets; empty to ignore such Secrets
 * @param signing how approved CSRs are signed
 * @param podRanges how the cluster CIDR of each IP family is divided into node CIDRs
 * @param clusterDns the cluster IP of the kube-dns Service; empty to not manage that Service
 * @param diskClass the StorageClass for node-local volumes; empty for none
 * @param balancers the address pool for LoadBalancer Services; empty to ignore those Services
 * @param nodeGrace how long a node may miss heartbeats before it is marked unhealthy
 * @param evictions the rate limits for evicting pods from unhealthy nodes
 * @param autoscaling the HPA settings
 * @param workers how many keys each loop processes concurrently
 */
public record ControllerOptions(
    RootCertificates rootCa,
    Optional<TokenSigner> tokens,
    SigningOptions signing,
    List<PodRanges> podRanges,
    Optional<String> clusterDns,
    Optional<String> diskClass,
    Optional<AddressPool> balancers,
    Duration nodeGrace,
    EvictionOptions evictions,
    AutoscalerOptions autoscaling,
    int workers) {
  public ControllerOptions {
    if (workers < 1 || workers > 100) {
      throw new IllegalArgumentException(
          "--concurrent-syncs must be between 1 and 100, got " + workers);
    }
    autoscaling.check();
  }
}
