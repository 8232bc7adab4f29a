package kontiki.orchestrator.api.cel.internal.functions;

import static kontiki.orchestrator.api.cel.internal.types.CelValueType.BOOL;
import static kontiki.orchestrator.api.cel.internal.types.CelValueType.INT;
import static kontiki.orchestrator.api.cel.internal.types.CelValueType.STRING;

import java.net.InetAddress;
import java.util.function.Predicate;
import kontiki.orchestrator.api.cel.internal.runtime.CelFunctionRegistry;
import kontiki.orchestrator.api.cel.internal.types.Address;
import kontiki.orchestrator.api.cel.internal.types.CelValueType;

/** The CEL functions for IP addresses and CIDRs (apiserver, pkg/cel/library/ip.go and cidr.go). */
final class NetworkFunctions {
  private static final CelValueType IP = CelValueType.opaque("net.IP", Address.class);
  private static final CelValueType CIDR = CelValueType.opaque("net.CIDR", Address.class);

  private NetworkFunctions() {}

  static void addTo(CelFunctionRegistry functions) {
    functions
        .global("ip", IP, args -> Address.ip((String) args[0]), STRING)
        .global(
            "isIP",
            BOOL,
            args -> QuantityAndSemverFunctions.isValid(() -> Address.ip((String) args[0])),
            STRING)
        .global(
            "ip.isCanonical",
            BOOL,
            args -> Address.ip((String) args[0]).toString().equals(args[0]),
            STRING)
        .global("string", STRING, args -> args[0].toString(), IP)
        .member("family", INT, args -> ((Address) args[0]).family(), IP)
        .global("cidr", CIDR, args -> Address.cidr((String) args[0]), STRING)
        .global(
            "isCIDR",
            BOOL,
            args -> QuantityAndSemverFunctions.isValid(() -> Address.cidr((String) args[0])),
            STRING)
        .global("string", STRING, args -> args[0].toString(), CIDR)
        .member("ip", IP, args -> new Address(((Address) args[0]).address(), -1), CIDR)
        .member("prefixLength", INT, args -> (long) ((Address) args[0]).prefixLength(), CIDR)
        .member("masked", CIDR, args -> ((Address) args[0]).masked(), CIDR)
        .member("containsIP", BOOL, args -> contains(args[0], args[1]), CIDR, IP)
        .member(
            "containsIP",
            BOOL,
            args -> contains(args[0], Address.ip((String) args[1])),
            CIDR,
            STRING)
        .member("containsCIDR", BOOL, args -> contains(args[0], args[1]), CIDR, CIDR)
        .member(
            "containsCIDR",
            BOOL,
            args -> contains(args[0], Address.cidr((String) args[1])),
            CIDR,
            STRING);
    addAddressPredicates(functions);
  }

  private static boolean contains(Object cidr, Object other) {
    return ((Address) cidr).contains((Address) other);
  }

  private static void addAddressPredicates(CelFunctionRegistry functions) {
    addPredicate(functions, "isUnspecified", InetAddress::isAnyLocalAddress);
    addPredicate(functions, "isLoopback", InetAddress::isLoopbackAddress);
    addPredicate(functions, "isLinkLocalMulticast", InetAddress::isMCLinkLocal);
    addPredicate(functions, "isLinkLocalUnicast", InetAddress::isLinkLocalAddress);
    addPredicate(
        functions,
        "isGlobalUnicast",
        address ->
            !address.isAnyLocalAddress()
                && !address.isLoopbackAddress()
                && !address.isMulticastAddress()
                && !address.isLinkLocalAddress()
                && !address.getHostAddress().equals("255.255.255.255"));
  }

  private static void addPredicate(
      CelFunctionRegistry functions, String name, Predicate<InetAddress> test) {
    functions.member(name, BOOL, args -> test.test(((Address) args[0]).address()), IP);
  }
}
