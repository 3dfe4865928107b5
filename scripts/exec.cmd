@rem The `exec` of the npm scripts for cmd.exe, which looks for commands in the current folder.
@rem Other shells need the real one: dash would stay between npm and the launcher, and pass no signal on.
@%*
