package kontiki.node.gateway.gatewayapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;

class GatewayHostnameClaimStoreTest {
  private static final HostPattern SHOP = new HostPattern(HostPattern.Kind.EXACT, "shop.test");

  private final GatewayApiFixture cluster = new GatewayApiFixture();
  private final SteppingClock clock = new SteppingClock();
  private final MemoryApi server = new MemoryApi(clock, new Random(1));
  private final GatewayHostnameClaimStore store =
      new GatewayHostnameClaimStore(new ApiClient(server), clock);

  private HostnameNamespaceOwners translate(boolean isComplete) {
    return store
        .translate(
            isComplete,
            history -> {
              cluster.history = history;
              return cluster.translate().translation();
            })
        .owners();
  }

  @Test
  void ingressesDoNotKeepHostsOfGatewaysThatSyncLate() {
    Ingress ingress = cluster.ingress("default/i", "shop.test", "/");
    ingress.getMetadata().setCreationTimestamp("9999");
    assertThat(translate(false).owns(SHOP, "default")).isTrue();
    cluster.gateway("shop/g", GatewayApiFixture.https("https", "shop.test"));
    assertThat(translate(true).owns(SHOP, "shop")).isTrue();
  }

  @Test
  void fallsBackToObjectAgeWhenReadIsForbidden() {
    server.faults((method, path) -> MemoryApi.Fault.FORBIDDEN);
    cluster.ingress("shop/i", "shop.test", "/");
    cluster.ingress("default/i", "shop.test", "/");
    assertThat(store.load()).isTrue();
    assertThat(translate(true).owns(SHOP, "shop")).isTrue();
  }

  @Test
  void truncationKeepsContestedHosts() {
    List<HostnameNamespaceOwners.Claim> claims = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      claims.add(
          new HostnameNamespaceOwners.Claim(
              new HostPattern(HostPattern.Kind.EXACT, "x".repeat(200) + i),
              "default",
              Set.of(),
              "1"));
    }
    claims.add(new HostnameNamespaceOwners.Claim(SHOP, "shop", Set.of(), "2"));
    HostClaimHistory history = HostClaimHistory.NONE.next(claims);
    claims.add(new HostnameNamespaceOwners.Claim(SHOP, "default", Set.of(), "1"));
    history = history.next(claims);
    String text = history.text(history.owners(claims));
    assertThat(text).hasSizeLessThan(HostClaimHistory.MAX_TEXT_LENGTH);
    assertThat(HostClaimHistory.parse(text).next(claims).owners(claims).owns(SHOP, "shop"))
        .isTrue();
  }
}
