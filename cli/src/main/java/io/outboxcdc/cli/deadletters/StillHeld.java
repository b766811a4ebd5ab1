package io.outboxcdc.cli.deadletters;

import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.operations.redrive.Followers;

/** Reports the events that were held after the resolved dead letters, and are still undelivered. */
record StillHeld(Followers.Remaining remaining) {

    void print(CommandOutput output) {
        output.put("still_held", remaining.events());
        if (remaining.letters() > 0) {
            output.say("Still held: " + remaining.events() + ", including " + remaining.letters()
                    + " that became dead letters. Run outboxctl deadletters list.");
        } else if (remaining.events() > 0) {
            output.say("Still held: " + remaining.events() + ". Run outboxctl status to see why.");
        }
    }
}
