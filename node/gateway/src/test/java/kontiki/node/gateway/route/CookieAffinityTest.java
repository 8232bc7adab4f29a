package kontiki.node.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CookieAffinityTest {
  private final CookieAffinity affinity = new CookieAffinity("route", "; Path=/", false);
  private String cookie = "";

  private static InetSocketAddress pod(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private RoutingRequestAttributes request() {
    return RoutingRequestAttributes.of(false, "GET", "h", "/", _ -> Optional.of(cookie));
  }

  private void visit(int port) {
    cookie = affinity.setCookie(request(), pod(port)).value().split(";", 2)[0];
  }

  private Optional<InetSocketAddress> chosenOf(int one, int other) {
    return affinity.pod(
        request(),
        new RouteBackend(
            "a/web:80",
            false,
            Optional.empty(),
            List.of(pod(one), pod(other)),
            503,
            "",
            Optional.empty()));
  }

  @Test
  void oneCookieKeepsAPodOfEachService() {
    visit(2);
    visit(11);
    assertThat(chosenOf(1, 2)).contains(pod(2));
    assertThat(chosenOf(11, 12)).contains(pod(11));
    assertThat(chosenOf(21, 22)).isEmpty();
  }

  @Test
  void clientStaysOnThePodThatItWasMovedTo() {
    visit(1);
    visit(2);
    assertThat(chosenOf(1, 2)).contains(pod(2));
    visit(1);
    assertThat(chosenOf(2, 1)).contains(pod(1));
  }

  @Test
  void cookieIsBoundedAndRepeatsNoForeignText() {
    cookie = "route=<script>";
    visit(1);
    assertThat(cookie).matches("route=[0-9a-f]{32}");
    for (int port = 2; port <= 100; port++) {
      visit(port);
    }
    assertThat(cookie).hasSizeLessThan(600);
    assertThat(chosenOf(1, 99)).contains(pod(99));
  }
}
