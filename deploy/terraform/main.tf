# A shop, its team, who is paged, and its status page. See docs/terraform.md.
terraform {
  required_providers {
    trustmonitor = { source = "terraform.local/trustmonitor/trustmonitor" }
  }
}

# Reads TM_URL and TM_TOKEN.
provider "trustmonitor" {
  owner = "acme/web"
}

variable "shop_url" { type = string }
variable "webhook_url" { type = string }

variable "shop_token" {
  type      = string
  sensitive = true
}

variable "on_call" {
  type        = string
  description = "The email address of the person who is invited and paged."
}

resource "trustmonitor_channel" "ops" {
  id   = "ops"
  type = "webhook"
  url  = var.webhook_url
}

resource "trustmonitor_monitor" "shop" {
  name       = "Shop"
  url        = var.shop_url
  interval   = "120s"
  labels     = { team = "web" }
  assertions = ["status == 200"]
  alerts     = [{ notify = trustmonitor_channel.ops.id, remind_every = "1h" }]

  http {
    max_redirects = 3
    auth {
      bearer = var.shop_token
    }
  }
}

resource "trustmonitor_monitor" "backup" {
  name               = "Backup"
  type               = "heartbeat"
  labels             = { team = "web", escalation = trustmonitor_escalation.web.id }
  monitor_depends_on = [trustmonitor_monitor.shop.id]

  heartbeat {
    period = "1d"
  }
}

resource "trustmonitor_slo" "checkout" {
  name   = "Checkout"
  target = 99.9

  selector {
    monitors = [trustmonitor_monitor.shop.id]
  }
}

resource "trustmonitor_maintenance" "patching" {
  id       = "patching"
  reason   = "Weekly patching"
  cron     = "0 3 * * 0"
  duration = "30m"
  timezone = "Europe/Berlin"

  selector {
    monitors = [trustmonitor_monitor.shop.id]
  }
}

resource "trustmonitor_status_page" "public" {
  id     = "public"
  title  = "Shop status"
  groups = [{ name = "Web", select = { monitors = [trustmonitor_monitor.shop.id] } }]
}

resource "trustmonitor_team" "web" {
  id       = "web"
  channels = [trustmonitor_channel.ops.id]

  selector {
    labels = { team = "web" }
  }
}

resource "trustmonitor_user" "on_call" {
  email = var.on_call
  roles = [{ role = "editor", team = trustmonitor_team.web.id }]
}

resource "trustmonitor_personal_channel" "phone" {
  id      = "phone"
  person  = trustmonitor_user.on_call.id
  by      = "channel"
  channel = { id = "phone", type = "webhook", url = var.webhook_url }
}

resource "trustmonitor_rotation" "primary" {
  id       = "primary"
  timezone = "Europe/Berlin"
  people   = [trustmonitor_user.on_call.id]
  start    = "2026-01-05T09:00"
  every    = "7d"
  fallback = [trustmonitor_channel.ops.id]
}

resource "trustmonitor_escalation" "web" {
  id       = "web"
  name     = "Web team"
  notify   = ["rotation:${trustmonitor_rotation.primary.id}"]
  escalate = [{ after = "15m", notify = [trustmonitor_channel.ops.id] }]
}

resource "trustmonitor_routing" "routing" {
  notify = [trustmonitor_channel.ops.id]
}

output "invitation_url" {
  value     = trustmonitor_user.on_call.invitation_url
  sensitive = true
}

output "backup_ping_url" {
  value     = trustmonitor_monitor.backup.ping_url
  sensitive = true
}
