package kontiki.orchestrator.controllers;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.controllers.autoscaling.AutoscalerOptions;
import kontiki.orchestrator.controllers.certificates.CsrSigningOptions;
import kontiki.orchestrator.controllers.loadbalancer.LoadBalancerAddressPool;
import kontiki.orchestrator.controllers.nodeipam.PodCidrSet;
import kontiki.orchestrator.controllers.nodelifecycle.NodeEvictionOptions;
import kontiki.orchestrator.controllers.serviceaccount.LegacyTokenSigner;
import kontiki.orchestrator.controllers.serviceaccount.RootCaBundle;

/**
 * The configuration of the controller manager.
 *
 * @param diskClass the StorageClass for node-local volumes; empty for none
 * @param nodeGracePeriod how long a node may miss heartbeats before it is marked unhealthy
 * @param evictions the rate limits for evicting pods from unhealthy nodes
 * @param autoscaling the HPA settings
 * @param workers how many keys each loop processes concurrently
 * @param terminatedPodThreshold how many finished pods are kept; all if it is not positive
 */
public record ControllerOptions(
    Credentials credentials,
    Network network,
    Optional<String> diskClass,
    Duration nodeGracePeriod,
    NodeEvictionOptions evictions,
    AutoscalerOptions autoscaling,
    int workers,
    int terminatedPodThreshold) {
  public ControllerOptions {
    if (workers < 1 || workers > 100) {
      throw new IllegalArgumentException(
          "--concurrent-syncs must be between 1 and 100, got " + workers);
    }
    autoscaling.validate();
  }

  /**
   * The tokens and certificates that the controllers issue.
   *
   * @param rootCa the CA bundle that pods use to verify the API server
   * @param tokens signs the tokens in service account token Secrets, and encrypts the CA of pod
   *     certificates; empty to ignore such Secrets and to sign no pod certificates
   * @param signing how approved CSRs are signed
   * @param tokenCleanUpPeriod how long a generated token Secret may be unused
   */
  public record Credentials(
      RootCaBundle rootCa,
      Optional<LegacyTokenSigner> tokens,
      CsrSigningOptions signing,
      Duration tokenCleanUpPeriod) {
    public Credentials {
      if (!tokenCleanUpPeriod.isPositive()) {
        throw new IllegalArgumentException(
            "--legacy-service-account-token-clean-up-period must be positive");
      }
    }
  }

  /**
   * The addresses and names that the controllers assign.
   *
   * @param podCidrs how the cluster CIDR of each IP family is divided into node CIDRs
   * @param clusterDns the cluster IP of the kube-dns Service; empty to not manage that Service
   * @param clusterDomain the DNS domain and SPIFFE trust domain in the certificates of pods
   * @param loadBalancerPool the address pool for LoadBalancer Services; empty to ignore those
   *     Services
   */
  public record Network(
      List<PodCidrSet> podCidrs,
      Optional<String> clusterDns,
      String clusterDomain,
      Optional<LoadBalancerAddressPool> loadBalancerPool) {
    public Network {
      // Cluster DNS ignores case and a trailing dot.
      clusterDomain = clusterDomain.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
      if (!Names.dnsSubdomain(clusterDomain).isEmpty()) {
        throw new IllegalArgumentException(
            "--cluster-domain must be a DNS name, got " + clusterDomain);
      }
    }
  }
}
