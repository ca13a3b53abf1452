// SwiftPM requires a header. Linking this target is enough: see setup.c.
