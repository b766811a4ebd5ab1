package io.outboxcdc.router.internal.smt.json;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Scale;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Objects;

import static org.assertj.core.api.Assertions.assertThat;

/** Whatever the type, a number keeps its value, and trailing zeros do not change its type. */
class NumberPropertyTest {

    @Property(tries = 5_000)
    void aDecimalKeepsItsDigits(@ForAll BigInteger digits, @ForAll @IntRange(min = -30, max = 30) int scale)
            throws NotExpressibleException {
        keepsItsDigits(new BigDecimal(digits, scale).toPlainString());
        keepsItsDigits(new BigDecimal(digits, scale).toString());
    }

    @Property(tries = 5_000)
    void aShortDecimalKeepsItsDigits(@ForAll @Scale(9) BigDecimal number) throws NotExpressibleException {
        keepsItsDigits(number.toPlainString());
    }

    private static void keepsItsDigits(String text) throws NotExpressibleException {
        Number read = (Number) Objects.requireNonNull(JsonReader.read(text));

        BigDecimal back = ShapeFinder.exact(read);
        assertThat(back).isEqualByComparingTo(text);
        if (text.matches("-?\\d+\\.\\d+")) {
            assertThat(JsonReader.read(text + "000")).isEqualTo(read);
        }
    }
}
