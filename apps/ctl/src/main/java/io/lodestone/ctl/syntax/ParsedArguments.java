package io.lodestone.ctl.syntax;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.OptionalInt;

/**
 * The words of a command line, sorted into flags and operands. Immutable.
 *
 * @param dashesAt the number of operands before {@code --}; empty without it
 */
public record ParsedArguments(CtlFlags flags, List<ByteString> operands, OptionalInt dashesAt) {
  public ParsedArguments {
    operands = List.copyOf(operands);
  }
}
