package kontiki.orchestrator.controllers.nodeipam;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Divides a cluster CIDR into equally sized pod CIDRs, one per node. Pure.
 *
 * @param nodePrefix the prefix length of each node's CIDR
 */
public record PodCidrSet(Cidr cluster, int nodePrefix) {
  private static final int MAX_MASK_DIFFERENCE = 16;

  /**
   * Parses one CIDR or one per IP family, such as {@code 10.244.0.0/16,fd00:10:244::/56}.
   *
   * @param nodePrefix the node prefix length for each family
   * @throws IllegalArgumentException if a CIDR is invalid, or holds no or too many node CIDRs
   */
  public static List<PodCidrSet> parseAll(String cidrs, ToIntFunction<IpFamily> nodePrefix) {
    List<PodCidrSet> ranges =
        Arrays.stream(cidrs.split(",", -1))
            .map(String::strip)
            .map(cidr -> of(cidr, nodePrefix.applyAsInt(IpFamily.of(cidr))))
            .toList();
    if (ranges.stream().map(PodCidrSet::family).distinct().count() < ranges.size()) {
      throw new IllegalArgumentException(
          "invalid cluster CIDRs " + cidrs + ": give one CIDR, or one IPv4 and one IPv6 CIDR");
    }
    return ranges;
  }

  /**
   * Parses a CIDR such as {@code 10.244.0.0/16}.
   *
   * @throws IllegalArgumentException if it is invalid, or holds no or too many node CIDRs
   */
  public static PodCidrSet of(String cidr, int nodePrefix) {
    Cidr cluster =
        Cidr.parse(cidr).orElseThrow(() -> new IllegalArgumentException("invalid CIDR: " + cidr));
    int prefix = cluster.prefixLength();
    if (nodePrefix < prefix
        || nodePrefix > cluster.family().bits()
        || nodePrefix - prefix > MAX_MASK_DIFFERENCE) {
      throw new IllegalArgumentException(
          "the cluster CIDR " + cidr + " cannot be divided into node CIDRs of size /" + nodePrefix);
    }
    return new PodCidrSet(cluster, nodePrefix);
  }

  public IpFamily family() {
    return cluster.family();
  }

  /** Returns the number of node CIDRs. */
  public int size() {
    return 1 << (nodePrefix - cluster.prefixLength());
  }

  /** Returns the node CIDR with this zero-based index. */
  public String cidrAt(int number) {
    BigInteger step = BigInteger.valueOf(number).shiftLeft(family().bits() - nodePrefix);
    return cluster.addressAt(step) + "/" + nodePrefix;
  }

  /** Returns the first node CIDR that overlaps none of these, which may have other sizes. */
  public Optional<String> next(Set<String> taken) {
    BitSet used = new BitSet();
    taken.stream()
        .flatMap(text -> Cidr.parse(text).stream())
        .filter(cluster::overlaps)
        .forEach(cidr ->
            used.set(
                indexOf(cidr.first().max(cluster.first())),
                indexOf(cidr.last().min(cluster.last())) + 1));
    int free = used.nextClearBit(0);
    return free < size() ? Optional.of(cidrAt(free)) : Optional.empty();
  }

  private int indexOf(BigInteger address) {
    return address
        .subtract(cluster.first())
        .shiftRight(family().bits() - nodePrefix)
        .intValueExact();
  }
}
