# These pods end before full compilation pays off.
env: [{name: LODESTONE_JAVA_OPTS, value: "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"}]
