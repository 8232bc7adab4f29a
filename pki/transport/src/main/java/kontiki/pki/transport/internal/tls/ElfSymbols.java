package kontiki.pki.transport.internal.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/** Finds functions in a 64-bit little-endian ELF library, also those that it does not export. */
final class ElfSymbols {
  /**
   * @param address relative to where the library is loaded
   * @param code the function's machine code
   */
  record Function(long address, ByteBuffer code) {}

  private static final int SECTION_HEADER_BYTES = 64;
  private static final int SYMBOL_BYTES = 24;
  private static final int SHT_SYMTAB = 2;

  private final ByteBuffer file;

  ElfSymbols(ByteBuffer file) {
    this.file = file.duplicate().order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns empty if there is no such function, or the symbol table was stripped. */
  Optional<Function> find(String name) {
    int sections = file.getShort(0x3c);
    for (int i = 0; i < sections; i++) {
      if (file.getInt(header(i) + 4) == SHT_SYMTAB) {
        return find(name, i, file.getInt(header(i) + 40));
      }
    }
    return Optional.empty();
  }

  private Optional<Function> find(String name, int symbolSection, int nameSection) {
    byte[] terminated = (name + '\0').getBytes(ISO_8859_1);
    byte[] names = new byte[size(nameSection)];
    file.get(offset(nameSection), names);
    // This runs at startup, before it is compiled, so it reads the tables into arrays.
    int[] words = new int[size(symbolSection) / Integer.BYTES];
    file.position(offset(symbolSection)).asIntBuffer().get(words);
    for (int word = 0; word < words.length; word += SYMBOL_BYTES / Integer.BYTES) {
      if (startsWith(names, words[word], terminated)) {
        int symbol = offset(symbolSection) + word * Integer.BYTES;
        int section = file.getShort(symbol + 6);
        long address = file.getLong(symbol + 8);
        int start = offset(section) + (int) (address - file.getLong(header(section) + 16));
        return Optional.of(
            new Function(address, file.slice(start, (int) file.getLong(symbol + 16))));
      }
    }
    return Optional.empty();
  }

  private static boolean startsWith(byte[] names, int from, byte[] terminated) {
    int same = 0;
    while (same < terminated.length && names[from + same] == terminated[same]) {
      same++;
    }
    return same == terminated.length;
  }

  private int header(int section) {
    return (int) file.getLong(0x28) + section * SECTION_HEADER_BYTES;
  }

  private int offset(int section) {
    return (int) file.getLong(header(section) + 24);
  }

  private int size(int section) {
    return (int) file.getLong(header(section) + 32);
  }
}
