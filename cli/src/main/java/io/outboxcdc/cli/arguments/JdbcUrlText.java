package io.outboxcdc.cli.arguments;

import io.outboxcdc.service.PostgresUrl;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.sql.DriverManager;
import java.sql.SQLException;

/** Refuses a {@code --jdbc-url} of which the errors of driver and server would tell too much, or nothing. */
public final class JdbcUrlText implements ITypeConverter<String> {

    @Override
    public String convert(String url) {
        if (PostgresUrl.hasMisplacedPassword(url)) {
            throw new TypeConversionException("its password would be taken for a part of something else. Parameters"
                    + " begin with one ? and are joined by &; or give the password as PGPASSWORD.");
        }
        try {
            DriverManager.getDriver(url);
        } catch (SQLException e) {
            // Each command refuses it later, with the form that it takes.
            return url;
        } catch (IndexOutOfBoundsException e) {
            throw new TypeConversionException("it has a list of hosts without a host. Write host:port after the //.");
        }
        return url;
    }
}
