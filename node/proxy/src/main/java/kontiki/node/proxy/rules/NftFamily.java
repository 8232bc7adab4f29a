package kontiki.node.proxy.rules;

import kontiki.orchestrator.api.value.IpFamily;

/** The nftables keywords for one IP family. */
public enum NftFamily {
  IP("ip", "ipv4_addr"),
  IP6("ip6", "ipv6_addr");

  private final String keyword;
  private final String addressType;

  NftFamily(String keyword, String addressType) {
    this.keyword = keyword;
    this.addressType = addressType;
  }

  /** Returns the family of an address or CIDR. */
  public static NftFamily of(String address) {
    return of(IpFamily.of(address));
  }

  public static NftFamily of(IpFamily family) {
    return family == IpFamily.IPV4 ? IP : IP6;
  }

  /** Returns the table family, which is also the keyword for header matches. */
  public String keyword() {
    return keyword;
  }

  /** Returns the address type for sets and maps. */
  public String addressType() {
    return addressType;
  }
}
