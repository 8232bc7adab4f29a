package kontiki.orchestrator.api.cel;

import static kontiki.orchestrator.api.cel.Kind.BOOL;
import static kontiki.orchestrator.api.cel.Kind.INT;
import static kontiki.orchestrator.api.cel.Kind.STRING;

import java.net.InetAddress;
import java.util.function.Predicate;

/** The CEL functions for IP addresses and CIDRs (apiserver, pkg/cel/library/ip.go and cidr.go). */
final class NetworkFunctions {
  private static final Kind IP = Kind.own("net.IP", Address.class);
  private static final Kind CIDR = Kind.own("net.CIDR", Address.class);

  private NetworkFunctions() {}

  static void addTo(Functions functions) {
    functions
        .global("ip", IP, of -> Address.ip((String) of[0]), STRING)
        .global(
            "isIP", BOOL, of -> AmountFunctions.isValid(() -> Address.ip((String) of[0])), STRING)
        .global(
            "ip.isCanonical",
            BOOL,
            of -> Address.ip((String) of[0]).toString().equals(of[0]),
            STRING)
        .global("string", STRING, of -> of[0].toString(), IP)
        .member("family", INT, of -> ((Address) of[0]).family(), IP)
        .global("cidr", CIDR, of -> Address.cidr((String) of[0]), STRING)
        .global(
            "isCIDR",
            BOOL,
            of -> AmountFunctions.isValid(() -> Address.cidr((String) of[0])),
            STRING)
        .global("string", STRING, of -> of[0].toString(), CIDR)
        .member("ip", IP, of -> new Address(((Address) of[0]).address(), -1), CIDR)
        .member("prefixLength", INT, of -> (long) ((Address) of[0]).bits(), CIDR)
        .member("masked", CIDR, of -> ((Address) of[0]).masked(), CIDR)
        .member("containsIP", BOOL, of -> contains(of[0], of[1]), CIDR, IP)
        .member("containsIP", BOOL, of -> contains(of[0], Address.ip((String) of[1])), CIDR, STRING)
        .member("containsCIDR", BOOL, of -> contains(of[0], of[1]), CIDR, CIDR)
        .member(
            "containsCIDR",
            BOOL,
            of -> contains(of[0], Address.cidr((String) of[1])),
            CIDR,
            STRING);
    kinds(functions);
  }

  private static boolean contains(Object range, Object other) {
    return ((Address) range).contains((Address) other);
  }

  private static void kinds(Functions functions) {
    is(functions, "isUnspecified", InetAddress::isAnyLocalAddress);
    is(functions, "isLoopback", InetAddress::isLoopbackAddress);
    is(functions, "isLinkLocalMulticast", InetAddress::isMCLinkLocal);
    is(functions, "isLinkLocalUnicast", InetAddress::isLinkLocalAddress);
    is(
        functions,
        "isGlobalUnicast",
        address ->
            !address.isAnyLocalAddress()
                && !address.isLoopbackAddress()
                && !address.isMulticastAddress()
                && !address.isLinkLocalAddress()
                && !address.getHostAddress().equals("255.255.255.255"));
  }

  private static void is(Functions functions, String name, Predicate<InetAddress> test) {
    functions.member(name, BOOL, of -> test.test(((Address) of[0]).address()), IP);
  }
}
