# Configuration of the Steppe agent. "steppe config explain --config /etc/steppe" prints each setting with its source.
# Then: systemctl enable --now steppe

data_dir = "/var/lib/steppe"

# One machine that decides and runs tasks:
#
# server { enabled = true }
# client { enabled = true }
# plugin "raw_exec" { config { enabled = true } }

# One of three servers, with certificates of "steppe tls create":
#
# bind_addr = "0.0.0.0"
# server {
#   enabled = true
#   id      = 1
#   members = { "1" = "10.0.0.1", "2" = "10.0.0.2", "3" = "10.0.0.3" }
# }
# tls {
#   ca_file   = "/etc/steppe/ca.pem"
#   cert_file = "/etc/steppe/global-server-1.pem"
#   key_file  = "/etc/steppe/global-server-1-key.pem"
# }
